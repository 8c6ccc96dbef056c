using Hhs.Protocols;

namespace Hhs.Hosting;

/// <summary>The entries that the app would refuse, but that wait until their device's earlier writes to other collections are judged.</summary>
/// <remarks>
/// Only the device knows those writes, so it decides when the app is asked again. A false answer harms only the device itself.
/// Each device has at most one held entry, which is the first in its queue. Source: docs/protocol/checks.md.
/// </remarks>
/// <param name="now">Returns the time elapsed since an arbitrary fixed start.</param>
internal sealed class HeldEntries(Func<TimeSpan> now)
{
    private readonly Dictionary<KeyId, Hold> _holds = [];
    private readonly Dictionary<KeyId, Answer> _answers = [];   // The last answer of each device that was asked.

    private sealed record Hold(TimeSpan Deadline, bool IsWaiting);

    private sealed record Answer(HashSet<ContentHash> InOrder, BacklogBounds? Bounds);

    /// <summary>True if a device has not answered yet.</summary>
    public bool IsWaiting => _holds.Values.Any(hold => hold.IsWaiting);

    public bool IsWaitingFor(KeyId device) => _holds.TryGetValue(device, out var hold) && hold.IsWaiting;

    /// <summary>Returns true if the device has said that no earlier write can change the verdict on an entry.</summary>
    public bool IsInOrder(KeyId device, ContentHash entry) => _answers.TryGetValue(device, out var answer) && answer.InOrder.Contains(entry);

    /// <summary>Returns the device's description of the backlog that contains an entry, or null if it has sent none.</summary>
    public BacklogBounds? FindBounds(KeyId device, ContentHash entry) => IsInOrder(device, entry) ? _answers[device].Bounds : null;

    /// <summary>Holds a device's first entry. Holding it again keeps the deadline, so that a device cannot occupy the sync's buffers for good.</summary>
    public void Add(KeyId device)
    {
        _holds[device] = new(_holds.GetValueOrDefault(device)?.Deadline ?? now() + Timeout, IsWaiting: true);
        _answers.TryAdd(device, new([], null));
    }

    /// <summary>Takes a device's answer, also after the hold has expired. Returns false if the device was not asked.</summary>
    public bool TryResume(KeyId device, IEnumerable<ContentHash> inOrder, BacklogBounds? bounds)
    {
        if (!_answers.ContainsKey(device)) return false;
        _answers[device] = new([.. inOrder], bounds);
        if (_holds.TryGetValue(device, out var hold)) _holds[device] = hold with { IsWaiting = false };
        return true;
    }

    /// <summary>Ends the hold of a device whose first entry leaves the queue.</summary>
    public void Remove(KeyId device) => _holds.Remove(device);

    /// <summary>Forgets the answer of a device whose queued entries are all judged.</summary>
    public void ForgetAnswer(KeyId device) => _answers.Remove(device);

    /// <summary>Returns the devices that have not answered in time.</summary>
    public List<KeyId> FindExpired() => [.. _holds.Where(held => held.Value.IsWaiting && held.Value.Deadline <= now()).Select(held => held.Key)];

    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);
}
