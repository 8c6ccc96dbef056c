using Hhs.Model.Identity;

namespace Hhs.Actors.Attachments;

/// <summary>State of one caller's wait until attachments are synced. Only answers that peers give during the wait count.</summary>
internal sealed class PeerWait
{
    public Dictionary<ContentHash, Task<Transfer>> Answers { get; } = [];

    /// <summary>The listening peers that were connected at the previous call.</summary>
    public HashSet<(KeyId Key, ulong Instance)> Servers { get; set; } = [];

    /// <summary>Time until which a peer's refusal is not final, because the peer may be about to download the file.</summary>
    public TimeSpan GraceUntil { get; set; }

    public Task? Reminding { get; set; }
}
