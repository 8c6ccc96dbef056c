using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Types.Attachments;

namespace Hhs.Peer.Objects;

// Attachments, whose topics are quiet: those that are stored, and those that are being fetched.
internal sealed partial class LoopObjects
{
    private readonly Dictionary<ContentHash, int> _expected = [];   // with the most pieces that each may have

    private HashSet<ContentHash> Quiet => field ??= [.. QuietObjects.In(Journal).Keys];

    public bool IsQuiet(ContentHash id) => Quiet.Contains(id) || _expected.ContainsKey(id);

    /// <summary>The object of a first entry that was made here.</summary>
    public LoopReplica Begin(Entry create)
    {
        if (QuietObjects.Fits(create, Pieces.CountMax)) Quiet.Add(create.Hash);   // before peers are asked for it
        return Follow(create.Hash);
    }

    /// <summary>An attachment. One of which nothing is here is open to peers until <see cref="EndExpecting"/>, and none is asked for it.</summary>
    public LoopReplica Expect(ContentHash id, int piecesMax)
    {
        if (!Has(id) || _expected.ContainsKey(id)) _expected[id] = piecesMax;
        return Get(id);
    }

    /// <summary>Forgets an expected attachment if nothing of it has come.</summary>
    public void EndExpecting(ContentHash id)
    {
        if (!_expected.ContainsKey(id)) return;
        if (_open.TryGetValue(id, out var sought) && sought.Object is null)
        {
            _open.Remove(id);
            sought.End(new(RejectCode.Declined, "the attachment is not looked for any more"));
            Offer(sought);   // sessions leave it
        }
        _expected.Remove(id);
    }

    /// <summary>Whether a first entry that a peer has shown is what was looked for.</summary>
    public bool IsAsExpected(Entry create) => !_expected.TryGetValue(create.Hash, out int piecesMax) || QuietObjects.Fits(create, piecesMax);

    /// <summary>An object was loaded, or has its first entry.</summary>
    public void NoteIfQuiet(LoopObject one)
    {
        if (one.Object is not AttachmentObject) return;
        Quiet.Add(one.Id);
        QuietObjects.Note(Journal, one.Object);
        CloseIdleSoon();
    }
}
