using Hhs.Model.Identity;

namespace Hhs.Actors.Attachments;

/// <summary>One caller's wait for "synced". Only answers count that peers have given during it.</summary>
internal sealed class PeerWait
{
    public Dictionary<ContentHash, Task<Transfer>> Answers { get; } = [];

    /// <summary>The listening peers at the last call.</summary>
    public HashSet<(KeyId Key, ulong Instance)> Servers { get; set; } = [];

    /// <summary>Until when a peer's no is not final: it may be about to fetch the file.</summary>
    public TimeSpan PatientUntil { get; set; }

    public Task? Reminding { get; set; }
}
