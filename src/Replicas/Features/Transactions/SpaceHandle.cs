using System.Runtime.CompilerServices;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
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
using Hhs.Replicas;

namespace Hhs.Actors.Node;

/// <summary>A handle to a space: a set of objects (members) that transactions change together. A transaction that loses a conflict is rolled back.</summary>
/// <remarks>
/// The node's identity signs every write. A <see cref="TransactionRefusedException"/> names the failed condition or the missing permission.
/// Other refusals throw <see cref="HhsException"/>. Source: docs/reference/spaces.md.
/// </remarks>
public sealed class SpaceHandle : TypedHandle<SpaceDelta>
{
    private SpaceCreate? _create;

    internal SpaceHandle(ObjectHandle handle, SpaceCreate? create) : base(handle) => _create = create;

    /// <summary>
    /// Returns a handle that reads the space at the given version, and writes single operations (not transactions) at that version.
    /// See <see cref="ObjectHandle.At"/>.
    /// </summary>
    public SpaceHandle At(Position version) => new(Object.At(version), _create);

    /// <summary>The options with which the space was created.</summary>
    /// <exception cref="ObjectNotHereException">The space was opened before its data arrived, and <see cref="WhenHereAsync"/> has not completed.</exception>
    public SpaceCreate Create => _create ?? throw new ObjectNotHereException(Id);

    /// <summary>
    /// Whether transactions can become final, which means safe from rollback.
    /// It is false if the space was created without a seal authority (the key that may declare transactions final).
    /// </summary>
    public bool HasFinality => Create.SealAuthority is not null;

    /// <summary>
    /// A handle to the permissions of the space. If the space was created without permissions, calls on the returned handle throw <see cref="HhsException"/>.
    /// </summary>
    public CapabilitiesHandle Capabilities => new(Object);

    /// <summary>Returns the transaction condition that an identity holds a permission of the space.</summary>
    public Requirement Holds(KeyId who, string capability) => Requirement.Holds(who, capability);

    /// <inheritdoc/>
    public override async Task WhenHereAsync(CancellationToken cancel = default)
    {
        await base.WhenHereAsync(cancel).ConfigureAwait(false);
        _create ??= await Object.AskAsync<SpaceCreate>(new SpaceMessages.GetCreate()).ConfigureAwait(false);
    }

    // Methods that add and find the members of the space.

    /// <summary>
    /// Adds a member of any type from its create payload.
    /// In a space with permissions, <paramref name="requires"/> maps each action to the permission that it needs.
    /// </summary>
    public async Task<SpaceMember> AddMemberAsync(
        string name,
        Literal.Map create,
        IReadOnlyDictionary<string, string>? requires = null,
        CancellationToken cancel = default)
    {
        string typeId = ArgumentChecks.NotNull(create).Text("type") ?? "";
        // Check the action names in `requires` here, because validation of the entry accepts any name.
        // With a misspelled name, the real action would need no permission.
        if (requires is not null && TypeRegistry.BuiltIn.TryGet(typeId == SetType.Id ? NativeSetType.Id : typeId, out var type) && type is NativeType native)
            requires = AuthorityRules.CheckNames("requires", requires.Keys.Except([AuthorityRules.All]), native.Operations) is { } why
                ? throw new HhsException(why) : AuthorityRules.ExpandAll(requires, native.Operations);
        else if (requires?.ContainsKey(AuthorityRules.All) == true) throw new ArgumentException("a custom type needs each operation listed", nameof(requires));
        return SpaceMember.Of(await WriteAsync(SpacePayloads.Member(CheckName(name), create, requires), cancel).ConfigureAwait(false), name, typeId);
    }

    /// <summary>Adds a counter to the space. <paramref name="requires"/> can name the permission that is needed for the action <c>add</c>.</summary>
    public Task<CounterMember> AddCounterAsync(
        string name,
        long initial = 0,
        IReadOnlyDictionary<string, string>? requires = null,
        CancellationToken cancel = default) =>
        AddAsync<CounterMember>(name, CounterPayloads.Create(name, initial), requires, cancel);

    /// <summary>Adds a grow-only set to the space. <paramref name="requires"/> can name the permission that is needed for the action <c>add</c>.</summary>
    public Task<GrowSetMember> AddGrowSetAsync(
        string name,
        IReadOnlyList<Literal>? initial = null,
        IReadOnlyDictionary<string, string>? requires = null,
        CancellationToken cancel = default) =>
        AddAsync<GrowSetMember>(name, GrowSetPayloads.Create(name, [.. initial ?? []]), requires, cancel);

    /// <summary>
    /// Adds a list to the space. <paramref name="requires"/> can map the actions <c>insert</c>, <c>delete</c> and <c>move</c> to the
    /// permissions that they need.
    /// </summary>
    public Task<ListMember> AddListAsync(string name, IReadOnlyDictionary<string, string>? requires = null, CancellationToken cancel = default) =>
        AddAsync<ListMember>(name, SequencePayloads.Create(name), requires, cancel);

    /// <summary>Adds a log to the space. <paramref name="requires"/> can name the permission that is needed for the action <c>append</c>.</summary>
    public Task<LogMember> AddLogAsync(string name, IReadOnlyDictionary<string, string>? requires = null, CancellationToken cancel = default) =>
        AddAsync<LogMember>(name, LogPayloads.Create(name), requires, cancel);

    /// <summary>
    /// Adds a record to the space. <paramref name="requires"/> can map the actions <c>set</c> and <c>remove</c> to the permissions that they need.
    /// </summary>
    public Task<RecordMember> AddRecordAsync(
        string name,
        Literal.Map? initial = null,
        IReadOnlyDictionary<string, FieldRule>? schema = null,
        bool isOpen = false,
        IReadOnlyDictionary<string, string>? requires = null,
        CancellationToken cancel = default) =>
        AddAsync<RecordMember>(name, RecordPayloads.Create(name, initial, schema, isOpen), requires, cancel);

    /// <summary>
    /// Adds a register to the space. <paramref name="requires"/> can map the actions <c>set</c> and <c>clear</c> to the permissions that they need.
    /// </summary>
    public Task<RegisterMember> AddRegisterAsync(
        string name,
        Literal? initial = null,
        IReadOnlyDictionary<string, string>? requires = null,
        CancellationToken cancel = default) =>
        AddAsync<RegisterMember>(name, RegisterPayloads.Create(name, initial), requires, cancel);

    /// <summary>
    /// Adds a set to the space. Adding an element twice, or removing a missing element, is no error in this set.
    /// <paramref name="requires"/> can map the actions <c>add</c> and <c>delete</c> to the permissions that they need.
    /// </summary>
    public Task<SetMember> AddSetAsync(
        string name,
        IReadOnlyList<string>? initial = null,
        IReadOnlyDictionary<string, string>? requires = null,
        CancellationToken cancel = default)
    {
        var options = new SetOptions { Seed = name, InitialElements = initial ?? [], AcceptRedundantAdd = true, AcceptRedundantDelete = true };
        return AddAsync<SetMember>(name, SetPayloads.Create(options), requires, cancel);
    }

    /// <summary>
    /// Adds a text to the space. <paramref name="requires"/> can map the actions <c>insert</c> and <c>delete</c> to the permissions that they need.
    /// </summary>
    public Task<TextMember> AddTextAsync(string name, IReadOnlyDictionary<string, string>? requires = null, CancellationToken cancel = default) =>
        AddAsync<TextMember>(name, TextPayloads.Create(name), requires, cancel);

    /// <summary>Returns the members, in the order in which they were added.</summary>
    public Task<IReadOnlyList<SpaceMember>> MembersAsync(CancellationToken cancel = default) =>
        Object.AskAsync<IReadOnlyList<SpaceMember>>(new SpaceMessages.GetMembers(), null, cancel);

    /// <summary>Returns the member with the given type and name.</summary>
    /// <exception cref="HhsException">No member matches, or several members match.</exception>
    public async Task<T> MemberAsync<T>(string name, CancellationToken cancel = default) where T : SpaceMember
    {
        ArgumentNullException.ThrowIfNull(name);
        T[] matches = [.. (await MembersAsync(cancel).ConfigureAwait(false)).OfType<T>().Where(member => member.Name == name)];
        if (matches is [var only]) return only;
        string why = matches.Length == 0 ? $"the space has no such member '{name}' here" : $"{matches.Length} members are called '{name}': use an id";
        throw new HhsException(new(RejectCode.InvalidOperation, why));
    }

    /// <summary>Returns the member with the given type and id.</summary>
    /// <exception cref="HhsException">No member matches.</exception>
    public async Task<T> MemberAsync<T>(ContentHash id, CancellationToken cancel = default) where T : SpaceMember =>
        (await MembersAsync(cancel).ConfigureAwait(false)).OfType<T>().FirstOrDefault(member => member.Id == id)
        ?? throw new HhsException(new(RejectCode.InvalidOperation, $"the space has no such member {id} here"));

    // Methods that write transactions and single operations.

    /// <summary>Applies several operations atomically if all conditions hold, and returns the outcome once the transaction is durable.</summary>
    /// <param name="build">Adds the conditions and operations: <c>tx => tx.Require(seats.IsFree(12)).Set(seats, 12, me)</c>.</param>
    /// <param name="onConflict">Determines how the transaction is treated if it loses against a concurrent transaction.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="TransactionRefusedException">A condition does not hold in the local copy, or you lack a permission.</exception>
    /// <exception cref="HhsException">The transaction is empty, has an invalid operation or condition, exceeds a limit, or could not be stored.</exception>
    public Task<TransactionOutcome> TransactAsync(
        Action<Transaction> build,
        OnConflict onConflict = OnConflict.Void,
        CancellationToken cancel = default)
    {
        var transaction = new Transaction();
        ArgumentChecks.NotNull(build)(transaction);
        return TransactAsync(transaction, onConflict, cancel);
    }

    /// <summary>Applies a transaction that you have already built, and returns the outcome once the transaction is durable.</summary>
    public async Task<TransactionOutcome> TransactAsync(
        Transaction transaction,
        OnConflict onConflict = OnConflict.Void,
        CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        await LoadCreateAsync(cancel).ConfigureAwait(false);
        transaction = await NamedCounters.ResolveAsync(this, transaction, cancel).ConfigureAwait(false);
        var command = new SpaceMessages.Transact([.. transaction.Requirements], [.. transaction.Operations], onConflict);
        var entry = await Object.ApplyAsync(command, cancel).ConfigureAwait(false);
        // The write has succeeded, so cancellation is ignored from this point on.
        return await OutcomeOfAsync(entry).ConfigureAwait(false);
    }

    /// <summary>
    /// Writes one plain operation, without conditions, to a member. It merges with concurrent operations by the rules of the member's type.
    /// </summary>
    public Task<ContentHash> ApplyAsync(SpaceMember member, Literal.Map payload, CancellationToken cancel = default) =>
        WriteAsync(SpacePayloads.Op(ArgumentChecks.NotNull(member).Id.ToString(), ArgumentChecks.NotNull(payload)), cancel);

    // Methods that read snapshots of the members.

    /// <summary>Returns a snapshot of members at the latest local version.</summary>
    /// <param name="members">The members to read; an empty list selects all members.</param>
    public Task<SpaceSnapshot> ReadAsync(params IReadOnlyList<SpaceMember> members) => ReadAsync(members, CancellationToken.None);

    /// <summary>Returns a snapshot of members at the latest local version. An empty list selects all members.</summary>
    public Task<SpaceSnapshot> ReadAsync(IReadOnlyList<SpaceMember> members, CancellationToken cancel) => ReadAtAsync(null, members, cancel);

    /// <summary>Returns a snapshot of members at an earlier version.</summary>
    /// <param name="at">The version to read; null for the latest local version.</param>
    /// <param name="members">The members to read; an empty list selects all members.</param>
    public Task<SpaceSnapshot> ReadAtAsync(Position? at, params IReadOnlyList<SpaceMember> members) => ReadAtAsync(at, members, CancellationToken.None);

    /// <summary>
    /// Returns a snapshot of members at an earlier version. A null version means the latest local version, and an empty list selects all members.
    /// </summary>
    public Task<SpaceSnapshot> ReadAtAsync(Position? at, IReadOnlyList<SpaceMember> members, CancellationToken cancel)
    {
        return AskAsync(new(ArgumentChecks.CopyNotNull(members)));

        async Task<SpaceSnapshot> AskAsync(SpaceMessages.Read query)
        {
            var snapshot = await Object.AskAsync<SpaceSnapshot>(query, at, cancel).ConfigureAwait(false);
            snapshot.Host = Object.Host;
            return snapshot;
        }
    }

    // Methods that explain, retry and finalize transactions, and that list conflicts.

    /// <summary>
    /// Returns the rolled-back transactions that have been neither retried nor dismissed, in the order on which all replicas agree.
    /// In a group, the transactions of this device's person come first.
    /// Each result has the reason, the operations, and the transactions that won the conflict.
    /// </summary>
    /// <param name="skip">The number of results to skip.</param>
    /// <param name="most">The maximum number of results.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public Task<IReadOnlyList<Explanation>> ReviewAsync(int skip = 0, int most = 100, CancellationToken cancel = default) =>
        Object.AskAsync<IReadOnlyList<Explanation>>(new SpaceMessages.Review(skip, most), null, cancel);

    /// <summary>Retries a rolled-back transaction at the latest local version. This works with either <c>OnConflict</c> setting.</summary>
    /// <exception cref="TransactionRefusedException">A condition still fails, or the transaction is in effect or already resolved.</exception>
    public Task<ContentHash> RetryAsync(ContentHash transaction, CancellationToken cancel = default) =>
        WriteAsync(SpacePayloads.Resolve(transaction, isRetried: true), cancel);

    /// <summary>Gives up a rolled-back transaction, so that it no longer waits for a retry. This works with either <c>OnConflict</c> setting.</summary>
    /// <remarks>Dismiss only a final rollback. Before that, the transaction can count again: the app gets a warning now, and another if it does.</remarks>
    /// <exception cref="TransactionRefusedException">The transaction is in effect, is already resolved, or belongs to another author.</exception>
    public Task<ContentHash> DismissAsync(ContentHash transaction, CancellationToken cancel = default) =>
        WriteAsync(SpacePayloads.Resolve(transaction, isRetried: false), cancel);

    /// <summary>
    /// Explains why an entry is in effect or rolled back.
    /// The result has the entry's conditions, the values that they found, the transactions that won against the entry, and whether the
    /// outcome is final.
    /// </summary>
    /// <exception cref="HhsException">The local copy has no such entry.</exception>
    public Task<Explanation> ExplainAsync(ContentHash entry, CancellationToken cancel = default) =>
        Object.AskAsync<Explanation>(new SpaceMessages.Explain(entry), null, cancel);

    /// <summary>
    /// Writes a seal: an entry that makes the outcome of all locally known transactions final.
    /// Only the key that was named as seal authority at the space's creation may do this.
    /// </summary>
    public Task<ContentHash> SealAsync(CancellationToken cancel = default) => Object.ApplyAsync(new SpaceMessages.Write(SpacePayloads.Seal), cancel);

    /// <summary>Returns the conflicts between concurrent operations that were written to members outside transactions.</summary>
    public Task<IReadOnlyList<MemberConflict>> ConflictsAsync(CancellationToken cancel = default) =>
        Object.AskAsync<IReadOnlyList<MemberConflict>>(new SpaceMessages.Conflicts(), null, cancel);

    /// <summary>
    /// Returns up to 16 of the latest seals if they contradict each other, and normally an empty list.
    /// A seal is an entry that makes earlier transactions final. A transaction that only a contradicting seal made final is no longer final.
    /// </summary>
    /// <remarks>
    /// Seals contradict each other if two machines write them with copies of one identity, or if a machine writes one from a restored store
    /// before it has synced. A new seal that follows all of them ends the contradiction.
    /// <see cref="SpaceText.Contradiction"/> returns instructions for the user.
    /// <see cref="SpaceDelta.ContradictingSeals"/> reports the event, and <see cref="TransactionFate.Contradicted"/> reports its effect on
    /// a transaction.
    /// </remarks>
    /// <param name="at">An earlier version to read; null for the latest local version.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public Task<IReadOnlyList<ContentHash>> ContradictingSealsAsync(Position? at = null, CancellationToken cancel = default) =>
        Object.AskAsync<IReadOnlyList<ContentHash>>(new SpaceMessages.ContradictingSeals(), at, cancel);

    /// <summary>Returns the first 16 pairs of contradicting seals in the space's history. A seal is an entry that makes earlier transactions final.</summary>
    /// <remarks>Both seals of a pair are signed, so the pair proves that the signing key has contradicted itself.</remarks>
    public async Task<EquivocationList> EquivocationsAsync(CancellationToken cancel = default)
    {
        var query = new SpaceMessages.Equivocations();
        return new([.. await Object.AskAsync<IReadOnlyList<(ContentHash, ContentHash)>>(query, null, cancel).ConfigureAwait(false)]);
    }

    /// <summary>Streams the changes to a transaction's outcome, such as being rolled back or becoming final, until cancelled.</summary>
    /// <param name="since">The last explanation that you have seen. Changes since that explanation are reported first.</param>
    /// <param name="cancel">Ends the stream.</param>
    public async IAsyncEnumerable<TransactionFate> FatesAsync(Explanation since, [EnumeratorCancellation] CancellationToken cancel = default)
    {
        ArgumentChecks.NotNull(since);
        await foreach (var fate in FateStream.ReadAsync(since, ExplanationsOf(since.Entry), cancel).ConfigureAwait(false)) yield return fate;
    }

    // Internal helpers for the methods above.

    /// <inheritdoc cref="FateStream.FindFinalAsync"/>
    internal Task<Explanation?> WaitUntilFinalAsync(ContentHash transaction, CancellationToken cancel) =>
        FateStream.FindFinalAsync(ExplanationsOf(transaction), cancel);

    /// <summary>Loads <see cref="Create"/> from the space, unless it is already cached.</summary>
    internal async ValueTask LoadCreateAsync(CancellationToken cancel) =>
        _create ??= await Object.AskAsync<SpaceCreate>(new SpaceMessages.GetCreate(), null, cancel).ConfigureAwait(false);

    /// <summary>Returns the present outcome of a transaction that this device has written.</summary>
    internal async Task<TransactionOutcome> OutcomeOfAsync(ContentHash transaction)
    {
        await LoadCreateAsync(CancellationToken.None).ConfigureAwait(false);
        return new(this, await Object.AskAsync<Explanation>(ExplainKnown(transaction)).ConfigureAwait(false));
    }

    private IAsyncEnumerable<object> ExplanationsOf(ContentHash entry) =>
        Object.SubscribeAsync<object>(new SpaceMessages.FateOf(entry), ExplainKnown(entry), CancellationToken.None);

    // Only a served space and a group can lose an entry.
    private IObjectQuery ExplainKnown(ContentHash entry) =>
        _create is not null && (_create.HasRules || ServedSpace.IsServed(_create)) ? new SpaceMessages.ExplainKnown(entry) : new SpaceMessages.Explain(entry);

    private Task<ContentHash> WriteAsync(Literal.Map payload, CancellationToken cancel) => Object.ApplyAsync(new SpaceMessages.Write(payload), cancel);

    private static string CheckName(string name) => ArgumentChecks.NotNull(name).Length is > 0 and <= SpaceFormats.NameUnitsMax ? name
        : throw new HhsException(new(RejectCode.InvalidOperation, $"the name of a member has 1 to {SpaceFormats.NameUnitsMax} characters"));

    private async Task<T> AddAsync<T>(
        string name,
        Literal.Map create,
        IReadOnlyDictionary<string, string>? requires,
        CancellationToken cancel) where T : SpaceMember =>
        (T)await AddMemberAsync(name, create, requires, cancel).ConfigureAwait(false);
}
