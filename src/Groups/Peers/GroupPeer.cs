using Hhs.Protocols;

namespace Hhs.Groups;

/// <summary>All that this node knows about one connection, for one group.</summary>
internal sealed class GroupPeer(PeerId id, KeyId node, Action<PeerId, byte[]> send)
{
    private readonly Dictionary<ContentHash, int> _served = [];
    private GroupMessage.Status? _sentStatus;
    private long _confirmed, _sentClaims;

    public PeerId Id => id;

    /// <summary>The key that the connection has proved.</summary>
    public KeyId Node => node;

    /// <summary>That key, and the member keys that it speaks for.</summary>
    public List<KeyId> Keys { get; } = [node];

    /// <summary>The keys of all valid passes on this connection.</summary>
    public List<KeyId> ProvedPasses { get; } = [];

    /// <summary>Those that the latest status has. A device that has come in by the phrase must not keep that pass after its removal.</summary>
    public IEnumerable<KeyId> Passes => (Status?.Passes ?? []).Select(pass => pass.Member.KeyId).Where(ProvedPasses.Contains);

    /// <summary>True if the peer was sent this device's own card, because its roster was cut.</summary>
    public bool HasKeptCard { get; set; }

    /// <summary>True once the peer has shown its progress. A cut roster or a wait counts only if the peer had this node's claims by then.</summary>
    public bool IsHeard => Known is not null && (!(Known.IsCut || Status!.IsWaiting) || _confirmed >= _sentClaims);

    /// <summary>The peer's latest status, or null before its first.</summary>
    public GroupMessage.Status? Status { get; set; }

    /// <summary>The peer's progress: its status, moved on by the blocks that either side has sent since.</summary>
    public Progress? Known { get; set; }

    /// <summary>This node's progress as the peer knows it.</summary>
    public Progress? Told { get; set; }

    /// <summary>True if the peer must get a status, even if the progress is the same.</summary>
    public bool NeedsStatus { get; set; } = true;

    /// <summary>The unanswered request to this peer, and its time.</summary>
    public (GroupMessage Request, TimeSpan At)? Asked { get; set; }

    /// <summary>The heads, chapters and files that the peer has not delivered since its last status.</summary>
    public HashSet<ContentHash> Failed { get; } = [];

    /// <summary>The last seal of the dropped chapter whose list the peer did not deliver when this relay last requested it.</summary>
    public ContentHash LackedSeals { get; set; }

    /// <summary>The chapters for which this peer's blocks have started a second copy, by the seals that ended them.</summary>
    public HashSet<ContentHash> Restarted { get; } = [];

    /// <summary>The part of the peer's line that differs from this node's, while it is being downloaded.</summary>
    public SideLine? Side { get; set; }

    /// <summary>The number of the newest seal that the download has shown to be in both lines.</summary>
    public int SkippedTo { get; set; }

    /// <summary>The peer's newest seal when this node last stopped downloading its line.</summary>
    public ContentHash? Considered { get; set; }

    /// <summary>The same, if the peer has delivered seals that this node has decided against.</summary>
    public ContentHash? Declined { get; set; }

    /// <summary>The end of the present chapter on the peer's line, if this node must first check it, and whether the peer has sent all that it can.</summary>
    public (ChapterPlace? Last, bool IsAnswered) Ending { get; set; }

    /// <summary>The peer's chapter seal that was last compared, this node's copy of the chapter, and whether they are of two branches.</summary>
    public (ContentHash Seal, string? Copy, bool IsOther) Compared { get; set; }

    /// <summary>The value of <see cref="GroupMessage.Status.Refused"/> in this node's last status.</summary>
    public Progress? ToldRefused => _sentStatus?.Refused;

    /// <summary>The numbers of the last pending request and the last pending entry that were passed on.</summary>
    public (long Request, long Entry) Forwarded { get; set; }

    /// <summary>The number of the last pending removal that was passed on while this node lacked the peer's newest seal.</summary>
    public long ForwardedEarly { get; set; }

    /// <summary>The time at which to pass on the entries again that the peer had no room for.</summary>
    public TimeSpan? RetryAt { get; set; }

    /// <summary>The chapter in which this relay was told the attachments of the outbox, and the number of the last such write.</summary>
    public (ContentHash Chapter, long Number) NamedWrites { get; set; }

    /// <summary>True if this relay was told the attachments with which a copy or an upgrade began, or there are none.</summary>
    public bool KnowsOrigin { get; set; }

    /// <summary>True if this relay was told the space that the group has replaced.</summary>
    public bool KnowsOldSpace { get; set; }

    /// <summary>The base for which this relay was told the attachments that other objects need too.</summary>
    public ContentHash NamedSharedAt { get; set; }

    /// <summary>The chapter in which this relay was sent the whole list of attachments, and its oldest chapter then, or -1 before forgetting.</summary>
    public (ContentHash Chapter, int Drop) Listed { get; set; }

    /// <summary>The value of <see cref="GroupMessage.Status.WantsToFreeRoom"/> in this node's last status.</summary>
    public bool AskedForReserve { get; set; }

    /// <summary>The value of <see cref="GroupMessage.Status.WantsBlocks"/> in this node's last status.</summary>
    public bool WasAskedForBlocks => _sentStatus?.WantsBlocks == true;

    /// <summary>The value of <see cref="GroupMessage.Status.IsWaiting"/> in this node's last status.</summary>
    public bool WasToldOfWait => _sentStatus?.IsWaiting == true;

    public bool HasDeclined { get; set; }

    /// <summary>The number of times that the peer has declined an entry while it did not trust this node.</summary>
    public int DeclinedAsStranger { get; set; }

    public long Received { get; set; }

    /// <summary>The value of <see cref="Received"/> in this node's last status.</summary>
    public long ReceivedAsTold { get; set; }

    public long Sent { get; private set; }

    /// <summary>The value of <see cref="Sent"/> after the last blocks or entries.</summary>
    public long SentData { get; private set; }

    /// <summary>The messages that were of no use. A peer with too many is ignored until it connects again.</summary>
    public int Strikes { get; set; }

    public bool IsIgnored => Strikes >= StrikesMax;

    /// <summary>The messages that came while the peer was not trusted.</summary>
    public long StrangerMessages { get; set; }

    /// <summary>True if the peer has stored all blocks and entries that it was sent.</summary>
    public bool HasConfirmed => _confirmed >= SentData;

    /// <summary>False while so much is unconfirmed that the peer gets only small messages.</summary>
    public bool HasRoom => SentData - _confirmed < UnconfirmedBytesMax;

    /// <summary>Continues the counts of an earlier stay on the same connection.</summary>
    public void TakeBudgetsOf(GroupPeer earlier)
    {
        (Strikes, StrangerMessages) = (earlier.Strikes, earlier.StrangerMessages);
        foreach (var (log, records) in earlier._served) _served[log] = records;
    }

    /// <summary>Makes this node decide again about the peer's line.</summary>
    public void ReconsiderLine() => (Considered, Declined, SkippedTo) = (null, null, 0);

    public void Confirm(long received) => _confirmed = received;

    public void Send(byte[] message)
    {
        Sent += message.Length;
        send(id, message);
    }

    public void SendStatus(GroupMessage.Status status)
    {
        Send(MessageCodec.Write(status));
        if (status.ClaimsMoreThan(_sentStatus)) _sentClaims = Sent;
        _sentStatus = status;
    }

    public void SendData(byte[] message)
    {
        Send(message);
        SentData = Sent;
    }

    /// <summary>Counts records of a log that the peer asks for. Returns false once it has had the whole log twice, which no honest peer needs.</summary>
    public bool MayServe(ContentHash log, int records, int total)
    {
        _served[log] = _served.GetValueOrDefault(log) + Math.Max(records, 1);
        return _served[log] <= (2L * total) + SpareRecords;
    }

    public const int StrikesMax = 256;

    /// <summary>A receiver confirms after this many bytes at the latest.</summary>
    public const int ConfirmBytes = 1 << 20;

    private const int UnconfirmedBytesMax = 4 * ConfirmBytes, SpareRecords = 1_024;
}
