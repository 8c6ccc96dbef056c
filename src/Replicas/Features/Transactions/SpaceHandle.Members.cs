using System.Runtime.InteropServices;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.GrowSet;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Register;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Space;
using Hhs.Model.Types.Text;

namespace Hhs.Actors.Node;

// Adding and finding members. "requires" is the capability that each action of the member takes, in a space with capabilities.
public sealed partial class SpaceHandle
{
    /// <summary>Adds a member of any type from its create payload.</summary>
    public async Task<SpaceMember> AddMemberAsync(
        string name,
        Literal.Map create,
        [Optional] IReadOnlyDictionary<string, string>? requires,
        CancellationToken cancel)
    {
        string typeId = Given.NotNull(create).Text("type") ?? "";
        // The log takes a requirement for any name, so a wrong one would leave the member open.
        if (requires is not null && TypeRegistry.BuiltIn.TryGet(typeId == SetType.Id ? NativeSetType.Id : typeId, out var type) && type is NativeType ours)
            requires = AuthorityRules.CheckNames("requires", requires.Keys.Except([AuthorityRules.All]), ours.Operations) is { } why
                ? throw new HhsException(why) : AuthorityRules.SpelledOut(requires, ours.Operations);
        else if (requires?.ContainsKey(AuthorityRules.All) == true) throw new ArgumentException("list the operations of a custom type", nameof(requires));
        return SpaceMember.Of(await WriteAsync(SpacePayloads.Member(NameOf(name), create, requires), cancel).ConfigureAwait(false), name, typeId);
    }

    /// <summary>Adds a counter (action <c>add</c>).</summary>
    public Task<CounterMember> AddCounterAsync(
        string name,
        [Optional] long initial,
        [Optional] IReadOnlyDictionary<string, string>? requires,
        CancellationToken cancel) =>
        AddAsync<CounterMember>(name, CounterPayloads.Create(name, initial), requires, cancel);

    /// <summary>Adds a grow-only set (action <c>add</c>).</summary>
    public Task<GrowSetMember> AddGrowSetAsync(
        string name,
        [Optional] IReadOnlyList<Literal>? initial,
        [Optional] IReadOnlyDictionary<string, string>? requires,
        CancellationToken cancel) =>
        AddAsync<GrowSetMember>(name, GrowSetPayloads.Create(name, [.. initial ?? []]), requires, cancel);

    /// <summary>Adds a list (actions <c>insert</c>, <c>delete</c>, <c>move</c>).</summary>
    public Task<ListMember> AddListAsync(string name, [Optional] IReadOnlyDictionary<string, string>? requires, CancellationToken cancel) =>
        AddAsync<ListMember>(name, SequencePayloads.Create(name), requires, cancel);

    /// <summary>Adds a log (action <c>append</c>).</summary>
    public Task<LogMember> AddLogAsync(string name, [Optional] IReadOnlyDictionary<string, string>? requires, CancellationToken cancel) =>
        AddAsync<LogMember>(name, LogPayloads.Create(name), requires, cancel);

    /// <summary>Adds a record (actions <c>set</c>, <c>remove</c>).</summary>
    public Task<RecordMember> AddRecordAsync(
        string name,
        [Optional] Literal.Map? initial,
        [Optional] IReadOnlyDictionary<string, FieldRule>? schema,
        [Optional] bool isOpen,
        [Optional] IReadOnlyDictionary<string, string>? requires,
        CancellationToken cancel) =>
        AddAsync<RecordMember>(name, RecordPayloads.Create(name, initial, schema, isOpen), requires, cancel);

    /// <summary>Adds a register (actions <c>set</c>, <c>clear</c>).</summary>
    public Task<RegisterMember> AddRegisterAsync(
        string name,
        [Optional] Literal? initial,
        [Optional] IReadOnlyDictionary<string, string>? requires,
        CancellationToken cancel) =>
        AddAsync<RegisterMember>(name, RegisterPayloads.Create(name, initial), requires, cancel);

    /// <summary>Adds a set (actions <c>add</c>, <c>delete</c>) in which what is there can be added again, and what is not there removed.</summary>
    public Task<SetMember> AddSetAsync(
        string name,
        [Optional] IReadOnlyList<string>? initial,
        [Optional] IReadOnlyDictionary<string, string>? requires,
        CancellationToken cancel)
    {
        var options = new SetOptions { Seed = name, InitialElements = initial ?? [], AcceptRedundantAdd = true, AcceptRedundantDelete = true };
        return AddAsync<SetMember>(name, SetPayloads.Create(options), requires, cancel);
    }

    /// <summary>Adds a text (actions <c>insert</c>, <c>delete</c>).</summary>
    public Task<TextMember> AddTextAsync(string name, [Optional] IReadOnlyDictionary<string, string>? requires, CancellationToken cancel) =>
        AddAsync<TextMember>(name, TextPayloads.Create(name), requires, cancel);

    /// <summary>The members, in the order in which they were added.</summary>
    public Task<IReadOnlyList<SpaceMember>> MembersAsync(CancellationToken cancel = default) =>
        Object.AskAsync<IReadOnlyList<SpaceMember>>(new SpaceMessages.GetMembers(), null, cancel);

    /// <summary>The member of a type with a name.</summary>
    /// <exception cref="HhsException">There is none, or several.</exception>
    public async Task<T> MemberAsync<T>(string name, CancellationToken cancel = default) where T : SpaceMember
    {
        ArgumentNullException.ThrowIfNull(name);
        T[] fitting = [.. (await MembersAsync(cancel).ConfigureAwait(false)).OfType<T>().Where(member => member.Name == name)];
        if (fitting is [var only]) return only;
        string why = fitting.Length == 0 ? $"the space has no such member '{name}' here" : $"{fitting.Length} members are called '{name}': use an id";
        throw new HhsException(new(RejectCode.InvalidOperation, why));
    }

    /// <summary>The member of a type with an id.</summary>
    /// <exception cref="HhsException">There is none.</exception>
    public async Task<T> MemberAsync<T>(ContentHash id, CancellationToken cancel = default) where T : SpaceMember =>
        (await MembersAsync(cancel).ConfigureAwait(false)).OfType<T>().FirstOrDefault(member => member.Id == id)
        ?? throw new HhsException(new(RejectCode.InvalidOperation, $"the space has no such member {id} here"));

    private static string NameOf(string name) => Given.NotNull(name).Length is > 0 and <= SpaceFormats.NameUnitsMax ? name
        : throw new HhsException(new(RejectCode.InvalidOperation, $"the name of a member has 1 to {SpaceFormats.NameUnitsMax} characters"));

    private async Task<T> AddAsync<T>(
        string name,
        Literal.Map create,
        IReadOnlyDictionary<string, string>? requires,
        CancellationToken cancel) where T : SpaceMember =>
        (T)await AddMemberAsync(name, create, requires, cancel).ConfigureAwait(false);
}
