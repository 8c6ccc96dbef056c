using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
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

/// <summary>A space: several objects that are changed together, by transactions that are rolled back where they conflict.</summary>
/// <remarks>
/// Everything is signed by the node's identity. Errors: <see cref="TransactionRefusedException"/> says which condition does not hold or which
/// capability is missing; <see cref="HhsException"/> for everything else that is refused. Source: docs/transactions.md.
/// </remarks>
public sealed partial class SpaceHandle : TypedHandle<SpaceDelta>
{
    private SpaceCreate? _create;

    internal SpaceHandle(ObjectHandle handle, SpaceCreate? create) : base(handle) => _create = create;

    /// <summary>The space as somebody saw it, who reads there and writes plain operations: see <see cref="ObjectHandle.At"/>.</summary>
    public SpaceHandle At(Position version) => new(Object.At(version), _create);

    /// <summary>What was said when the space was made.</summary>
    /// <exception cref="ObjectNotHereException">The space is followed, and nobody has waited for it with <see cref="WhenHereAsync"/>.</exception>
    public SpaceCreate Create => _create ?? throw new ObjectNotHereException(Id);

    /// <summary>Whether anything can become final: false where nobody may seal, and then any transaction can be undone at any time.</summary>
    public bool HasFinality => Create.SealAuthority is not null;

    /// <summary>Who may do what in the space. Errors: it was made without capabilities.</summary>
    public CapabilitiesHandle Capabilities => new(Object);

    /// <summary>An identity has a capability of the space: to be required by a transaction.</summary>
    public Requirement Holds(KeyId who, string capability) => Requirement.Holds(who, capability);

    /// <inheritdoc/>
    public override async Task WhenHereAsync(CancellationToken cancel = default)
    {
        await base.WhenHereAsync(cancel).ConfigureAwait(false);
        _create ??= await Object.AskAsync<SpaceCreate>(new SpaceMessages.GetCreate()).ConfigureAwait(false);
    }

    // Members. In a space with permissions, "requires" maps each action of a member to the permission that the action needs.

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

    // Writing

    /// <summary>Does several things, all or none, where what is required holds; answers once that is durable.</summary>
    /// <param name="build">Says what is required and what is done: <c>tx => tx.Require(seats.IsFree(12)).Set(seats, 12, me)</c>.</param>
    /// <param name="onConflict">What becomes of it where it meets another one and loses.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="TransactionRefusedException">Something that is required does not hold here, or a capability is missing.</exception>
    /// <exception cref="HhsException">It has no operation, an operation, a condition or a limit is wrong, or nothing could be stored.</exception>
    public Task<TransactionOutcome> TransactAsync(
        Action<Transaction> build,
        [Optional, DefaultParameterValue(OnConflict.Void)] OnConflict onConflict,
        CancellationToken cancel)
    {
        var transaction = new Transaction();
        Given.NotNull(build)(transaction);
        return TransactAsync(transaction, onConflict, cancel);
    }

    /// <summary>Does a transaction that is put together already.</summary>
    public async Task<TransactionOutcome> TransactAsync(
        Transaction transaction,
        [Optional, DefaultParameterValue(OnConflict.Void)] OnConflict onConflict,
        CancellationToken cancel)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        await LearnCreateAsync(cancel).ConfigureAwait(false);
        transaction = await NamedCounters.ResolveAsync(this, transaction, cancel).ConfigureAwait(false);
        var command = new SpaceMessages.Transact([.. transaction.Requirements], [.. transaction.Operations], onConflict);
        var entry = await Object.ApplyAsync(command, cancel).ConfigureAwait(false);
        return new(this, await ExplainAsync(entry, CancellationToken.None).ConfigureAwait(false));   // it is written, so the call is not cancelled any more
    }

    /// <summary>Writes one operation on a member that requires nothing: it stays beside what is concurrent, as the member's type merges it.</summary>
    public Task<ContentHash> ApplyAsync(SpaceMember member, Literal.Map payload, CancellationToken cancel = default) =>
        WriteAsync(SpacePayloads.Op(Given.NotNull(member).Id.ToString(), Given.NotNull(payload)), cancel);

    // Reading

    /// <summary>Reads members, all at one version.</summary>
    /// <param name="members">The members; none for all there are.</param>
    public Task<SpaceSnapshot> ReadAsync(params IReadOnlyList<SpaceMember> members) => ReadAsync(members, CancellationToken.None);

    /// <summary>The same, with a token that ends the wait.</summary>
    public Task<SpaceSnapshot> ReadAsync(IReadOnlyList<SpaceMember> members, CancellationToken cancel) => ReadAtAsync(null, members, cancel);

    /// <summary>Reads members at a version of the past.</summary>
    /// <param name="at">Entries of the log; null for all that is known.</param>
    /// <param name="members">The members; none for all there are.</param>
    public Task<SpaceSnapshot> ReadAtAsync(Position? at, params IReadOnlyList<SpaceMember> members) => ReadAtAsync(at, members, CancellationToken.None);

    /// <summary>The same, with a token that ends the wait.</summary>
    public Task<SpaceSnapshot> ReadAtAsync(Position? at, IReadOnlyList<SpaceMember> members, CancellationToken cancel) =>
        Object.AskAsync<SpaceSnapshot>(new SpaceMessages.Read(Given.Items(members)), at, cancel);

    // Outcomes, conflicts and finality

    /// <summary>The transactions that were not done and that nobody has answered, in the settled order: why, who won, what they would have done.</summary>
    /// <param name="skip">How many to leave out at the beginning.</param>
    /// <param name="most">How many at most.</param>
    /// <param name="cancel">Ends the wait.</param>
    public Task<IReadOnlyList<Explanation>> ReviewAsync([Optional] int skip, [Optional, DefaultParameterValue(100)] int most, CancellationToken cancel) =>
        Object.AskAsync<IReadOnlyList<Explanation>>(new SpaceMessages.Review(skip, most), null, cancel);

    /// <summary>Does a transaction again that was void or pending, on top of all that is known here.</summary>
    /// <exception cref="TransactionRefusedException">What it requires still does not hold, or it is live or resolved.</exception>
    public Task<ContentHash> RetryAsync(ContentHash transaction, CancellationToken cancel = default) =>
        WriteAsync(SpacePayloads.Resolve(transaction, isRetried: true), cancel);

    /// <summary>Gives a transaction up that was void or pending.</summary>
    /// <exception cref="TransactionRefusedException">It is live, or resolved, or somebody else's.</exception>
    public Task<ContentHash> DismissAsync(ContentHash transaction, CancellationToken cancel = default) =>
        WriteAsync(SpacePayloads.Resolve(transaction, isRetried: false), cancel);

    /// <summary>What became of an entry, and why: what it required, what was seen, who won, whether that is final.</summary>
    /// <exception cref="HhsException">There is no such entry here.</exception>
    public Task<Explanation> ExplainAsync(ContentHash entry, CancellationToken cancel = default) =>
        Object.AskAsync<Explanation>(new SpaceMessages.Explain(entry), null, cancel);

    /// <summary>Makes final all that is known here; the seal authority alone can.</summary>
    public Task<ContentHash> SealAsync(CancellationToken cancel = default) => WriteAsync(SpacePayloads.Seal, cancel);

    /// <summary>What concurrent plain operations on members disagree about.</summary>
    public Task<IReadOnlyList<MemberConflict>> ConflictsAsync(CancellationToken cancel = default) =>
        Object.AskAsync<IReadOnlyList<MemberConflict>>(new SpaceMessages.Conflicts(), null, cancel);

    /// <summary>The latest seals where they contradict one another, at most 16: what only they made final no longer is. Empty in the ordinary case.</summary>
    /// <remarks>
    /// Two machines seal with copies of one identity, or one did so with a store that was put back and had not synced.
    /// <see cref="SpaceText.Contradiction"/> says what to do. It is over when somebody seals on top of them.
    /// <see cref="SpaceDelta.ContradictingSeals"/> tells when it happens, <see cref="TransactionFate.Contradicted"/> what it does to a transaction.
    /// </remarks>
    /// <param name="at">A version of the past; null for all that is known.</param>
    /// <param name="cancel">Ends the wait.</param>
    public Task<IReadOnlyList<ContentHash>> ContradictingSealsAsync([Optional] Position? at, CancellationToken cancel) =>
        Object.AskAsync<IReadOnlyList<ContentHash>>(new SpaceMessages.ContradictingSeals(), at, cancel);

    /// <summary>Pairs of seals that contradict each other, the first 16 there ever were.</summary>
    /// <remarks>Both seals are signed, so each pair is proof against the seal authority.</remarks>
    /// <param name="cancel">Ends the wait. It is nullable only to differ from the released signature.</param>
    public async Task<EquivocationList> EquivocationsAsync(CancellationToken? cancel = null) =>
        new(await Object.AskAsync<IReadOnlyList<(ContentHash, ContentHash)>>(new SpaceMessages.Equivocations(), null, cancel ?? default).ConfigureAwait(false));

    /// <summary>What happens to a transaction from now on, until cancelled.</summary>
    /// <param name="since">How it stood: what has happened since then comes first.</param>
    /// <param name="cancel">Ends it.</param>
    public async IAsyncEnumerable<TransactionFate> FatesAsync(Explanation since, [EnumeratorCancellation] CancellationToken cancel = default)
    {
        var last = Given.NotNull(since);
        var accounts = Object.SubscribeAsync<object>(new SpaceMessages.FateOf(since.Entry), new SpaceMessages.Explain(since.Entry), cancel);
        await foreach (object told in accounts.ConfigureAwait(false))
        {
            if (told is not Explanation now) throw new HhsException((Model.Reject)told);
            foreach (var fate in TransactionFate.Between(last, now)) yield return fate;
            last = now;
        }
    }

    // Helpers

    /// <summary>Reads <see cref="Create"/> from the space, once.</summary>
    internal async ValueTask LearnCreateAsync(CancellationToken cancel) =>
        _create ??= await Object.AskAsync<SpaceCreate>(new SpaceMessages.GetCreate(), null, cancel).ConfigureAwait(false);

    private Task<ContentHash> WriteAsync(Literal.Map payload, CancellationToken cancel) => Object.ApplyAsync(new SpaceMessages.Write(payload), cancel);

    private static string NameOf(string name) => Given.NotNull(name).Length is > 0 and <= SpaceFormats.NameUnitsMax ? name
        : throw new HhsException(new(RejectCode.InvalidOperation, $"the name of a member has 1 to {SpaceFormats.NameUnitsMax} characters"));

    private async Task<T> AddAsync<T>(
        string name,
        Literal.Map create,
        IReadOnlyDictionary<string, string>? requires,
        CancellationToken cancel) where T : SpaceMember =>
        (T)await AddMemberAsync(name, create, requires, cancel).ConfigureAwait(false);
}
