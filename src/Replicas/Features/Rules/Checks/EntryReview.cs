using System.Text;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;

namespace Hhs.Actors.Objects;

/// <summary>Asks the app about one valid entry. After a refusal, it also asks about the entry's queued descendants, until one passes.</summary>
/// <remarks>
/// The server's own code can write while the app decides. So an answer counts only if the entry would still make the same changes,
/// and its author may still write. Otherwise the app is asked again.
/// </remarks>
/// <param name="target">The object.</param>
/// <param name="check">The app's rules.</param>
/// <param name="offer">The entry. It is the first in its device's queue.</param>
/// <param name="author">The key that has signed the entry.</param>
/// <param name="queue">The queue, in which the descendants are found.</param>
/// <param name="earlier">The earlier verdicts, which take the place of the app's answer.</param>
internal sealed class EntryReview(ReplicatedObject target, IObjectCheck check, OfferedEntry offer, KeyId author, OfferQueue queue, EarlierVerdicts earlier)
{
    private readonly List<Entry> _refusedEntries = [];
    private readonly List<EntryRefusal> _refusals = [];
    private Entry _entry = offer.Entry;   // The entry that the app is being asked about.
    private ProposedWrite? _proposal;
    private Task<IReadOnlyList<ItemRefusal>> _answer = NoRefusals;
    private int _previewedAt = -1;   // The length of the log when the proposal was made.
    private int _attempts;
    private int _roundBytes;
    private bool _isKeyRetired;
    private bool _isEarly;   // True if the app was asked before the device's earlier writes were known to be judged.

    /// <summary>A length of the log at which the author is known to have the right to write, or 0. It saves a query for each entry of a backlog.</summary>
    public int MayWriteAt { get; init; }

    /// <summary>The devices' answers about their earlier writes.</summary>
    public required HeldEntries Held { get; init; }

    public OfferedEntry Offer => offer;

    /// <summary>True if a finished review has no verdict, because the app's refusal must wait for the device's earlier writes.</summary>
    public bool MustHold { get; private set; }

    public KeyId Author => author;

    /// <summary>The result of a finished review: the refusals, or null if the entry is approved or must be held.</summary>
    public RefusalRound? Round => _refusals.Count == 0 ? null : new(_refusals, _isKeyRetired);

    /// <summary>The entries that were reviewed, by their hashes.</summary>
    public IReadOnlyDictionary<ContentHash, Entry> Entries => _refusedEntries.Append(_entry).DistinctBy(entry => entry.Hash).ToDictionary(entry => entry.Hash);

    private DagLog Log => target.Scope.Log;

    /// <summary>Returns the key that an entry names as its author, or null if it names none.</summary>
    public static KeyId? AuthorOf(Entry entry) =>
        entry.Payload is Literal.Map payload && KeyId.TryParse(payload.Text(SignedPayload.Author) ?? "", out var key) ? key : null;

    /// <summary>Goes on as far as possible. Returns the task to wait for before the next call, or null if the review is finished.</summary>
    /// <remarks>It throws if the entry cannot be decided now, for example because the app's check has failed.</remarks>
    public Task? Continue()
    {
        try
        {
            while (_answer.IsCompleted)
            {
                if (!Step()) return null;
            }
            return _answer;
        }
        catch (Exception) when (_refusals.Count > 0)
        {
            // Only a descendant is undecided. It is judged when its device has written it again.
            return null;
        }
    }

    // Asks the next question, or records an answer. Returns false if the review is finished.
    private bool Step()
    {
        var answer = _answer.GetAwaiter().GetResult();
        if (_previewedAt != Log.Count)
        {
            _previewedAt = Log.Count;
            if (Preview() is not { } proposal) return false;
            if (_proposal?.IsSameAs(proposal) != true) Ask(proposal);
            return true;
        }
        if (answer.Count == 0) return false;
        // An early descendant only ends the round. It is judged when its device has written it again.
        MustHold = _isEarly && _refusals.Count == 0;
        return !_isEarly && TryRecord(answer) && RefusesAllChanges(answer) && TryMoveToDescendant();
    }

    private ProposedWrite? Preview()
    {
        bool isDescendant = _refusedEntries.Count > 0;
        if (!isDescendant) _isKeyRetired = !MayWrite();
        if (_isKeyRetired) return OfRetiredKey;
        var proposal = isDescendant ? check.Preview.OfDescendant(target, _entry, _refusedEntries) : check.Preview.Of(target, _entry);
        return proposal is null ? null : earlier.ApplyTo(proposal, _entry, offer.Device);
    }

    private bool MayWrite() => MayWriteAt == Log.Count || (bool)new WriterMessages.MayWrite(author).Answer(target, Log.FrontierVersion);

    private void Ask(ProposedWrite proposal)
    {
        if (++_attempts > AttemptsMax)
            throw new InvalidOperationException($"the server changed the item during each of {AttemptsMax} checks. A check must not write the item");
        _proposal = proposal;
        bool needsApp = proposal.Refusals.Count == 0 && proposal.Changes.Count > 0;
        _isEarly = needsApp && check.MayReadOtherCollections && !Held.IsInOrder(offer.Device, _entry.Hash);
        _answer = needsApp ? check.CheckAsync(author, proposal.Changes) : Task.FromResult(proposal.Refusals);
    }

    // Returns false if the round is full. The device writes the omitted items again, so a later round refuses them.
    private bool TryRecord(IReadOnlyList<ItemRefusal> refusals)
    {
        foreach (var (key, reason) in refusals.DistinctBy(refusal => refusal.Key))
        {
            var refusal = new EntryRefusal(_entry.Hash, key.Length <= TextLengthMax ? key : "", reason[..Math.Min(reason.Length, TextLengthMax)]);
            _refusals.Add(refusal);
            _roundBytes += ContentHash.TextLength + Encoding.UTF8.GetByteCount(refusal.Key) + Encoding.UTF8.GetByteCount(refusal.Reason);
            if (_roundBytes >= RoundBytesMax) return false;
        }
        return true;
    }

    // If a part of the entry survives, the verdict on a descendant may depend on that part, which is not in the log yet.
    private bool RefusesAllChanges(IReadOnlyList<ItemRefusal> refusals)
    {
        var keys = refusals.Select(refusal => refusal.Key).ToHashSet(StringComparer.Ordinal);
        return keys.Contains("") || _proposal!.Changes.All(change => keys.Contains(change.Key));
    }

    private bool TryMoveToDescendant()
    {
        _refusedEntries.Add(_entry);
        if (queue.At(offer.Device, _refusedEntries.Count) is not { } next) return false;
        var missing = Log.MissingOf(next.Entry.Header.PrevEntryHashes);
        bool followsRound = missing.Count > 0 && missing.All(hash => _refusedEntries.Exists(refused => refused.Hash == hash));
        if (!followsRound || !IsSignedByAuthor(next)) return false;
        _entry = next.Entry;
        (_proposal, _previewedAt, _attempts) = (null, -1, 0);
        return true;
    }

    private bool IsSignedByAuthor(OfferedEntry next)
    {
        if (AuthorOf(next.Entry) != author) return false;
        if (next.Signature is not null) return true;
        var claim = target.SignatureOf((Literal.Map)next.Entry.Payload, next.Entry.Header.PrevEntryHashes);
        return claim is not null && SignatureClaim.Verify([claim]).Count == 1;
    }

    private const int AttemptsMax = 8;
    private const int TextLengthMax = 1_024;
    private const int RoundBytesMax = 48 << 10;   // A round must fit into one message of a cluster.
    private static readonly Task<IReadOnlyList<ItemRefusal>> NoRefusals = Task.FromResult<IReadOnlyList<ItemRefusal>>([]);
    private static readonly ProposedWrite OfRetiredKey = new([], [new("", RefusalRound.RetiredKeyReason)]);
}
