namespace Hhs.Replicas;

/// <summary>
/// The state of one caller that waits until attachments are synced.
/// It collects the peers' answers about their copies, because answers from before the wait are not trusted.
/// </summary>
internal sealed class PeerWait
{
    public Dictionary<ContentHash, Task<Transfer>> Answers { get; } = [];

    /// <summary>
    /// The peers that accept incoming connections (servers) and were connected at the previous check.
    /// Each has its instance id, so that a restart can be detected.
    /// </summary>
    public HashSet<(KeyId Key, ulong Instance)> Servers { get; set; } = [];

    /// <summary>Until this time, a peer that says it lacks a file is asked again, because it may be about to download the file.</summary>
    public TimeSpan GraceUntil { get; set; }

    public Task? Reminding { get; set; }
}
