using System.Runtime.CompilerServices;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Node;

#pragma warning disable CS1591   // These overloads lack a CancellationToken. They keep programs working that were compiled before the token was added.

public sealed partial class SpaceHandle
{
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<SpaceMember> AddMemberAsync(string name, Literal.Map create, IReadOnlyDictionary<string, string>? requires = null) =>
        AddMemberAsync(name, create, requires, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<CounterMember> AddCounterAsync(string name, long initial = 0, IReadOnlyDictionary<string, string>? requires = null) =>
        AddCounterAsync(name, initial, requires, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<GrowSetMember> AddGrowSetAsync(string name, IReadOnlyList<Literal>? initial = null, IReadOnlyDictionary<string, string>? requires = null) =>
        AddGrowSetAsync(name, initial, requires, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<ListMember> AddListAsync(string name, IReadOnlyDictionary<string, string>? requires = null) =>
        AddListAsync(name, requires, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<LogMember> AddLogAsync(string name, IReadOnlyDictionary<string, string>? requires = null) =>
        AddLogAsync(name, requires, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<RecordMember> AddRecordAsync(
        string name,
        Literal.Map? initial = null,
        IReadOnlyDictionary<string, FieldRule>? schema = null,
        bool isOpen = false,
        IReadOnlyDictionary<string, string>? requires = null) =>
        AddRecordAsync(name, initial, schema, isOpen, requires, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<RegisterMember> AddRegisterAsync(string name, Literal? initial = null, IReadOnlyDictionary<string, string>? requires = null) =>
        AddRegisterAsync(name, initial, requires, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<SetMember> AddSetAsync(string name, IReadOnlyList<string>? initial = null, IReadOnlyDictionary<string, string>? requires = null) =>
        AddSetAsync(name, initial, requires, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<TextMember> AddTextAsync(string name, IReadOnlyDictionary<string, string>? requires = null) =>
        AddTextAsync(name, requires, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<IReadOnlyList<SpaceMember>> MembersAsync() => MembersAsync(CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<T> MemberAsync<T>(string name) where T : SpaceMember => MemberAsync<T>(name, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<T> MemberAsync<T>(ContentHash id) where T : SpaceMember => MemberAsync<T>(id, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<TransactionOutcome> TransactAsync(Action<Transaction> build, OnConflict onConflict = OnConflict.Void) =>
        TransactAsync(build, onConflict, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<TransactionOutcome> TransactAsync(Transaction transaction, OnConflict onConflict = OnConflict.Void) =>
        TransactAsync(transaction, onConflict, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<ContentHash> ApplyAsync(SpaceMember member, Literal.Map payload) => ApplyAsync(member, payload, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<IReadOnlyList<Explanation>> ReviewAsync(int skip = 0, int most = 100) => ReviewAsync(skip, most, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<ContentHash> RetryAsync(ContentHash transaction) => RetryAsync(transaction, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<ContentHash> DismissAsync(ContentHash transaction) => DismissAsync(transaction, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<Explanation> ExplainAsync(ContentHash entry) => ExplainAsync(entry, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<ContentHash> SealAsync() => SealAsync(CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<IReadOnlyList<MemberConflict>> ConflictsAsync() => ConflictsAsync(CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public Task<IReadOnlyList<ContentHash>> ContradictingSealsAsync(Position? at = null) => ContradictingSealsAsync(at, CancellationToken.None);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public async Task<IReadOnlyList<(ContentHash One, ContentHash Other)>> EquivocationsAsync() => await EquivocationsAsync(null).ConfigureAwait(false);

    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public async Task<IReadOnlyList<(ContentHash One, ContentHash Other)>> EquivocationsAsync(CancellationToken cancel = default) =>
        await EquivocationsAsync((CancellationToken?)cancel).ConfigureAwait(false);
}
