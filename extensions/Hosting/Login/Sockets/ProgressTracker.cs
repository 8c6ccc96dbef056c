using Hhs.Actors.Journal;
using Hhs.Protocols;

namespace Hhs.Hosting;

/// <summary>Collects the <see cref="DeviceProgress"/> of one socket from the heads that its device announces.</summary>
internal sealed class ProgressTracker(DeviceLink link)
{
    private readonly Dictionary<string, string> _topicsByName = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Position?> _headsByTopic = new(StringComparer.Ordinal);
    private DateTimeOffset _lastSeen = link.Host.Time.GetUtcNow();
    // The latest announcement is parsed only when its heads are needed. That takes as long as reading its entries, and most are replaced before.
    private (string Topic, ReadOnlyMemory<byte> Message)? _unread;
    private bool _hasAnswered, _hasChanged;

    /// <summary>Returns the progress, or null if no request was answered yet. The progress of the previous connection then still holds.</summary>
    public DeviceProgress? Read()
    {
        ReadAnnouncement();
        var versions = _topicsByName.ToDictionary(open => DeviceProgress.HashOf(open.Key), open => VersionOf(open.Value));
        return _hasAnswered ? new(_lastSeen, IsConnected: true, versions) : null;
    }

    /// <summary>Returns the heads that the device has last announced for an object on this connection, or null.</summary>
    public Position? HeadsOf(ContentHash id)
    {
        ReadAnnouncement();
        return _headsByTopic.GetValueOrDefault($"{id}");
    }

    /// <summary>Notes the object that the device syncs under a name, or null if it syncs none.</summary>
    public void SetOpen(string name, ContentHash? id)
    {
        ReadAnnouncement();
        string? topic = id?.ToString();
        _hasAnswered = _hasChanged = true;
        if (_topicsByName.Remove(name, out string? before) && before != topic) _headsByTopic.Remove(before);
        if (topic is null) return;
        _topicsByName[name] = topic;
        _headsByTopic.TryAdd(topic, null);
    }

    /// <summary>Notes that the device syncs nothing any more, also of its previous connection.</summary>
    public void CloseAll()
    {
        _hasAnswered = _hasChanged = true;
        _topicsByName.Clear();
        _headsByTopic.Clear();
        _unread = null;
    }

    public void OnFrame() => _lastSeen = link.Host.Time.GetUtcNow();

    public void OnReceived(string topic, ReadOnlyMemory<byte> message)
    {
        if (message.Length > AnnouncementBytesMax || !EntriesMessage.IsAnnouncement(message.Span)) return;
        if (_unread?.Topic != topic) ReadAnnouncement();
        _unread = (topic, message);
    }

    /// <summary>Stores the progress. An unchanged one is stored only at the end, or to show other instances that the device is still connected.</summary>
    public void Save(bool isConnected)
    {
        ReadAnnouncement();
        if (isConnected && !_hasChanged && !link.Host.IsShared) return;
        _hasChanged = false;
        var (device, lastSeen) = (link.Device, isConnected ? link.Host.Time.GetUtcNow() : _lastSeen);
        try
        {
            var records = new LoginRecords(link.Host.Journal);
            if (!records.HasDevice(device.User, device.Key)) return;
            var stored = records.ProgressOf(device);
            var versions = (Read() ?? stored)?.Versions ?? new Dictionary<ContentHash, ContentHash>();
            // A device that has reconnected often announces the versions of its previous connection.
            if (isConnected && !link.Host.IsShared && stored?.HasVersions(versions) == true) return;
            records.SetProgress(device, new(lastSeen, isConnected, versions));
            // The device can have been deleted meanwhile, because the user's lock is not held.
            if (!records.HasDevice(device.User, device.Key)) records.SetProgress(device, null);
        }
        catch (Exception failure) when (failure is JournalException or ObjectDisposedException)
        {
            // The progress is only shown to admins, so a full or closed store must not disturb the sync.
            _hasChanged = true;
        }
    }

    private void ReadAnnouncement()
    {
        link.Loop.AssertCurrent();
        if (_unread is not var (topic, message)) return;
        _unread = null;
        if (!_headsByTopic.TryGetValue(topic, out var before) || HeadsIn(message) is not { } heads) return;
        // Of very many heads, only the hash is kept, which bounds the memory of a socket.
        heads = _headsByTopic[topic] = heads.Count > HeadsMax ? Position.Of(DeviceProgress.HashOf(heads)) : heads;
        _hasChanged |= !heads.Equals(before);
    }

    private ContentHash VersionOf(string topic) => _headsByTopic.GetValueOrDefault(topic) is { } heads ? DeviceProgress.HashOf(heads) : default;

    private static Position? HeadsIn(ReadOnlyMemory<byte> message) =>
        EntriesMessage.TryOpen(message, out var packed, out _) && packed.TryRead(out _, out var heads, out _) ? heads : null;

    private const int AnnouncementBytesMax = 64 << 10, HeadsMax = 64;
}
