using Hhs.Login;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Asks the app about one valid entry whose predecessors are all in the log.</summary>
/// <remarks>
/// The server's own code can write while the app decides. So an answer counts only if the entry would still make the same changes,
/// and its author may still write. Otherwise the app is asked again, unless the check runs once for each write.
/// </remarks>
/// <param name="target">The object.</param>
/// <param name="check">The app's rules.</param>
/// <param name="offer">The entry. It is the first in its device's queue.</param>
/// <param name="author">The key that has signed the entry.</param>
/// <param name="earlier">The earlier verdicts, which take the place of the app's answer.</param>
internal sealed class EntryReview(ReplicatedObject target, IObjectCheck check, OfferedEntry offer, KeyId author, EarlierVerdicts earlier)
{
    private ProposedWrite? _proposal;
    private Task<IReadOnlyList<ItemRefusal>> _answer = NoRefusals;
    private int _previewedAt = -1;   // The length of the log when the proposal was made.
    private int _attempts;
    private bool _isEarly;   // True if the app was asked before the device's earlier writes were known to be judged.

    /// <summary>A length of the log at which the author is known to have the right to write, or 0. It saves a query for each entry of a backlog.</summary>
    public int MayWriteAt { get; set; }

    /// <summary>The devices' answers about their earlier writes.</summary>
    public required HeldEntries Held { get; init; }

    /// <summary>The account that pays for the entry's memory if it is admitted. See <see cref="MergeLimit"/>.</summary>
    public IMergeAccount? MergePayer { get; init; }

    /// <summary>The entry and the later parts of its transaction, which share its verdict.</summary>
    public required IReadOnlyList<OfferedEntry> Parts { get; init; }

    /// <summary>The author's writes that wait behind the entry. They are previewed only if the check asks for them.</summary>
    public IEnumerable<ProposedWrite> Later { get; init; } = [];

    public OfferedEntry Offer => offer;

    public KeyId Author => author;

    /// <summary>The write that a finished review has judged.</summary>
    public ProposedWrite Proposal => _proposal!;

    /// <summary>The result of a finished review. An empty list approves the entry.</summary>
    public IReadOnlyList<ItemRefusal> Refusals { get; private set; } = [];

    /// <summary>True if the refusals do not count yet, because they must wait for the device's earlier writes.</summary>
    public bool MustHold => _isEarly && Refusals.Count > 0;

    /// <summary>True if the author's key may no longer write. The app was then not asked.</summary>
    public bool IsKeyRetired { get; private set; }

    private DagLog Log => target.Scope.Log;

    /// <summary>Returns the key that an entry names as its author, or null if it names none.</summary>
    public static KeyId? AuthorOf(Entry entry) =>
        entry.Payload is Literal.Map payload && KeyId.TryParse(payload.Text(SignedPayload.Author) ?? "", out var key) ? key : null;

    /// <summary>Goes on as far as possible. Returns the task to wait for before the next call, or null if the review is finished.</summary>
    /// <remarks>It throws if the entry cannot be decided now, for example because the app's check has failed.</remarks>
    public Task? Continue()
    {
        while (_answer.IsCompleted)
        {
            Refusals = _answer.GetAwaiter().GetResult();
            if (_previewedAt == Log.Count) return null;
            _previewedAt = Log.Count;
            var proposal = Preview();
            if (!IsAnswered(proposal)) Ask(proposal);
        }
        return _answer;
    }

    /// <summary>Returns true if the author's key may write now.</summary>
    public bool MayWrite()
    {
        if (MayWriteAt != Log.Count && (bool)new WriterMessages.MayWrite(author).Answer(target, Log.FrontierVersion)) MayWriteAt = Log.Count;
        return MayWriteAt == Log.Count;
    }

    // Returns true if the app need not be asked again. A check that runs once for each write has already applied it, so its answer stays
    // even if the proposal has changed. Only a refusal of the whole entry replaces it: the key is retired, or the write is saved already.
    private bool IsAnswered(ProposedWrite proposal) =>
        _proposal is not null && (_proposal.IsSameAs(proposal) || (check.IsOncePerWrite && proposal.Refusals is not [{ Key: "" }]));

    private ProposedWrite Preview()
    {
        IsKeyRetired = !MayWrite();
        if (IsKeyRetired) return OfRetiredKey;
        return earlier.ApplyTo(check.Preview.Of(target, [.. Parts.Select(part => part.Entry)]), offer.Entry, offer.Device);
    }

    private void Ask(ProposedWrite proposal)
    {
        if (++_attempts > AttemptsMax)
            throw new InvalidOperationException($"the server changed the item during each of {AttemptsMax} checks. A check must not write the item");
        _proposal = proposal;
        _isEarly = proposal.NeedsCheck && check.MayReadOtherCollections && !Held.IsInOrder(offer.Device, offer.Entry.Hash);
        _answer = proposal.NeedsCheck && !offer.IsApplied ? check.CheckFirstAsync(author, proposal.Changes, Later) : Task.FromResult(proposal.Refusals);
    }

    private const int AttemptsMax = 8;
    private static readonly Task<IReadOnlyList<ItemRefusal>> NoRefusals = Task.FromResult<IReadOnlyList<ItemRefusal>>([]);
    private static readonly ProposedWrite OfRetiredKey = new([], [new("", RefusalRound.RetiredKeyReason)]);
}
