using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Space;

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

    /// <summary>Reads <see cref="Create"/> from the space, once.</summary>
    internal async ValueTask LearnCreateAsync(CancellationToken cancel) =>
        _create ??= await Object.AskAsync<SpaceCreate>(new SpaceMessages.GetCreate(), null, cancel).ConfigureAwait(false);

    private Task<ContentHash> WriteAsync(Literal.Map payload, CancellationToken cancel) => Object.ApplyAsync(new SpaceMessages.Write(payload), cancel);
}
