using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>A user's write to one item. It carries a unique text, so its effect can be found without knowing its entry.</summary>
/// <param name="device">The device that makes the write.</param>
/// <param name="token">The unique text.</param>
/// <param name="key">The item's key; empty in a log or space.</param>
/// <param name="countIn">Returns how often the write has taken effect in an item. The item is null if it does not exist.</param>
internal sealed class TrackedWrite(SimulatedDevice device, string token, string key, Func<Literal?, int> countIn)
{
    public SimulatedDevice Device => device;

    public string Token => token;

    public string Key => key;

    /// <summary>The generation's object to which the user wrote.</summary>
    public ContentHash ObjectId { get; } = device.CollectionId!.Value;

    /// <summary>The time of the write, in Unix milliseconds.</summary>
    public long Time { get; } = device.Peer.Time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>The write's first entry, or null if the device has not acknowledged it. A replay has another hash.</summary>
    public ContentHash? Entry { get; set; }

    /// <summary>The file that the write attaches, or null.</summary>
    public Photo? File { get; init; }

    /// <summary>True if the write adds to a counter.</summary>
    public bool IsAddition { get; init; }

    public bool IsRemoval => countIn(null) > 0;

    /// <summary>True if the app's rules always refuse the write.</summary>
    public bool IsForbidden => AppRules.IsForbidden(token);

    /// <summary>True if the device has told its user that the write is stored locally.</summary>
    public bool IsAcknowledged { get; set; }

    /// <summary>True if the device was restored from a backup that is older than the write.</summary>
    public bool IsMissingFromBackup { get; set; }

    /// <summary>The user's next write, if it overwrites this one.</summary>
    public TrackedWrite? OverwrittenBy { get; set; }

    public int CountIn(Literal? item) => countIn(item);

    public int CountIn(IReadOnlyDictionary<string, Literal> items) => key == "" ? items.Values.Sum(CountIn) : CountIn(items.GetValueOrDefault(key));

    public bool IsMadeBy(StoredItemChange change) => (key == "" || key == change.Key) && CountIn(change.After) > CountIn(change.Before);

    public override string ToString() => $"{token} of '{key}'";
}
