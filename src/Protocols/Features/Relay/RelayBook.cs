using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Protocols.Relay;

/// <summary>Registry of the objects that a relay hosts. It applies the allow list, the quotas and the retention period.</summary>
/// <remarks>
/// <para>An object counts against the key id that first requested it, even while it is being fetched. So the quotas also limit a flood of invented ids.
/// An object's permissions object counts against the same key, because references would otherwise bypass the quotas.</para>
/// <para>Quotas apply per key, and not per network as in a tracker, because a relay serves known users who move between networks (decision 030).
/// Attachments count only by size, and may use four fifths of a byte quota, so that photos never block other data.
/// No space is reserved for pieces that have not arrived.</para>
/// <para>This class uses no clock. The caller passes the current time.</para>
/// </remarks>
/// <param name="allowed">The key ids that may have objects hosted, or null to allow all keys.</param>
/// <param name="quotas">The quotas.</param>
[EditorBrowsable(Never)] public sealed class RelayBook(IReadOnlySet<KeyId>? allowed, RelayQuotaSettings quotas)
{
    private readonly Dictionary<ContentHash, HostedObject> _hosted = [];
    private readonly Dictionary<KeyId, Share> _shares = [];
    private readonly HashSet<ContentHash> _homes = [];
    private readonly RelayQuotaSettings _quotas = allowed is null ? quotas : quotas.ForKnownKeys();
    private Share _all;

    /// <summary>Returns whether an object is a user's home, the object that a recovery phrase leads to. Called only for expired objects.</summary>
    /// <remarks>A home is unused after the user has lost all devices, which is when recovery needs it. So a home is kept while there is capacity.</remarks>
    internal Func<ContentHash, bool> IsHome { get; init; } = _ => false;

    /// <summary>Extra time added to the retention period, because a restored time of last use can be this much earlier than the true one.</summary>
    internal TimeSpan Slack { get; init; }

    /// <summary>
    /// The time at which the use of objects was last applied to the attachments that they reference. An attachment is dropped only if it had expired by then.
    /// </summary>
    internal DateTimeOffset NamesReadAt { get; set; }

    /// <summary>The objects that are hosted or being fetched.</summary>
    public IReadOnlyCollection<HostedObject> Hosted => _hosted.Values;

    /// <summary>The total stored size of all hosted objects, in bytes.</summary>
    public long Bytes => _all.Bytes;

    /// <summary>Returns the hosted object with this id, or null if it is not hosted.</summary>
    public HostedObject? Find(ContentHash id) => _hosted.GetValueOrDefault(id);

    /// <summary>Decides a key's request to host an object. If a quota is reached, expired objects are dropped first to free capacity.</summary>
    public RelayVerdict Ask(ContentHash id, KeyId key, DateTimeOffset now)
    {
        if (allowed is not null && !allowed.Contains(key))
            return new RelayVerdict.Refused(new(RejectCode.Declined, "the key is not allowed to have objects hosted"), []);
        if (_hosted.ContainsKey(id))
        {
            Used(id, now);
            return new RelayVerdict.Hosted();
        }
        var dropped = new List<ContentHash>();
        if (Full(key) is not null)
        {
            foreach (var due in Due(now))
            {
                if (Full(key) is null) break;
                Forget(due);
                dropped.Add(due);
            }
            dropped.AddRange(ForgetHomes(now, () => Full(key) is not null, owner => owner == key || ShareFull(key) is null));
        }
        if (Full(key) is { } limit) return new RelayVerdict.Refused(new(RejectCode.OverLimit, Describe(limit, key)), dropped) { Limit = limit };
        Put(new(id, key, now));
        return new RelayVerdict.Accepted(dropped);
    }

    /// <summary>Restores an object that was hosted before a restart. The object is not dropped even if the quotas have been lowered.</summary>
    public void Restore(HostedObject hosted) =>
        Put(hosted with { Users = 0, Stopped = IsTooLarge(hosted, _quotas) ? RelayStop.ObjectBytes : null });

    /// <summary>Removes an object from the registry, for example because it could not be fetched.</summary>
    public void Forget(ContentHash id)
    {
        if (_hosted.Remove(id, out var gone)) Count(gone, -1);
        _homes.Remove(id);
    }

    /// <summary>Records a use of the object, which restarts its retention period.</summary>
    public void Used(ContentHash id, DateTimeOffset now)
    {
        if (_hosted.TryGetValue(id, out var hosted) && now > hosted.LastUsed) _hosted[id] = hosted with { LastUsed = now };
    }

    /// <summary>Sets the number of connected peers that sync the object, and records a use.</summary>
    public void SetUsers(ContentHash id, int users, DateTimeOffset now)
    {
        Used(id, now);
        if (_hosted.TryGetValue(id, out var hosted)) _hosted[id] = hosted with { Users = users };
    }

    /// <summary>
    /// Updates the object's size. Returns the exceeded limit if the relay must now stop syncing the object, or null if it need not or already has.
    /// </summary>
    public RelayStop? Grew(ContentHash id, long bytes, DateTimeOffset now)
    {
        if (!_hosted.TryGetValue(id, out var hosted)) return null;
        bool isNew = hosted.Bytes == 0;
        hosted = Replace(hosted, hosted.Taking(bytes));
        bool isNearlyWhole = hosted is { Pieces: not null, BytesToCome: 0 } && !isNew;   // Stopping an almost complete attachment would save nothing.
        var stop = hosted.Stopped is null && !isNearlyWhole ? Beyond(hosted) : null;
        _hosted[id] = hosted with { Stopped = hosted.Stopped ?? stop };
        Used(id, now);
        return stop;
    }

    /// <summary>Marks an object as an attachment with this many pieces, as its create entry states. Call this before <see cref="Grew"/>.</summary>
    internal void IsAttachment(ContentHash id, int pieces)
    {
        if (_hosted.TryGetValue(id, out var hosted)) Replace(hosted, hosted with { Pieces = pieces });
    }

    /// <summary>Resumes a stopped object, regardless of the quotas.</summary>
    internal void Resume(ContentHash id) => _hosted[id] = _hosted[id] with { Stopped = null };

    /// <summary>Returns true if an object exceeds the size limit for one object. That limit does not apply to attachments.</summary>
    internal static bool IsTooLarge(HostedObject hosted, RelayQuotaSettings quotas) => hosted.Pieces is null && hosted.Bytes > quotas.ObjectBytesMax;

    /// <summary>
    /// Returns the objects to drop because their retention period has expired, oldest first. Objects that a connected peer syncs are excluded.
    /// </summary>
    public IReadOnlyList<ContentHash> Due(DateTimeOffset now) => [.. Unused(now).Where(o => !IsSpared(o)).Select(o => o.Id)];

    /// <summary>Returns true if any attachment has expired, ignoring recent uses of the objects that reference it.</summary>
    internal bool HasExpiredAttachments(DateTimeOffset now) => _hosted.Values.Any(o => o.Pieces is not null && IsExpired(o, now));

    /// <summary>Removes expired homes, oldest first, as far as that frees capacity for an object that has grown. Returns their ids.</summary>
    internal IReadOnlyList<ContentHash> MakeRoomFor(ContentHash id, DateTimeOffset now) => Find(id) is not { } grown ? []
        : ForgetHomes(now, () => Beyond(grown) is not null, owner => Beyond(grown) switch
        {
            RelayStop.AllBytes => true,
            RelayStop.KeyBytes => owner == grown.Owner,
            _ => false,
        });

    /// <summary>Resumes the objects that a per-key or total quota stopped and that now fit. Returns their ids.</summary>
    public IReadOnlyList<ContentHash> Resume()
    {
        var resumed = _hosted.Values.Where(o => o.Stopped is RelayStop.AllBytes or RelayStop.KeyBytes && Beyond(o) is null).Select(o => o.Id).ToList();
        foreach (var id in resumed) Resume(id);
        return resumed;
    }

    private IEnumerable<HostedObject> Unused(DateTimeOffset now) =>
        _hosted.Values.Where(o => IsExpired(o, now) && (o.Pieces is null || IsExpired(o, NamesReadAt))).OrderBy(o => o.LastUsed).ThenBy(o => o.Id);

    private bool IsExpired(HostedObject hosted, DateTimeOffset at) =>
        hosted.Users == 0 && at - hosted.LastUsed - Slack - (hosted.Pieces is null ? TimeSpan.Zero : RemindersApart) >= _quotas.Retain;

    private bool IsSpared(HostedObject hosted)
    {
        if (hosted.Bytes > HomeBytesMax || hosted.Pieces is not null) return false;
        if (!_homes.Contains(hosted.Id) && IsHome(hosted.Id)) _homes.Add(hosted.Id);
        return _homes.Contains(hosted.Id);
    }

    // Removes expired homes while capacity is lacking. The owner filter is needed because other users' homes free nothing in a key's own quota.
    private List<ContentHash> ForgetHomes(DateTimeOffset now, Func<bool> lacksRoom, Func<KeyId, bool> helps)
    {
        var forgotten = new List<ContentHash>();
        foreach (var home in Unused(now).Where(IsSpared).ToList())
        {
            if (!lacksRoom()) break;
            if (!helps(home.Owner)) continue;
            Forget(home.Id);
            forgotten.Add(home.Id);
        }
        return forgotten;
    }

    private RelayStop? Beyond(HostedObject hosted) =>
        IsTooLarge(hosted, _quotas) ? RelayStop.ObjectBytes
        : IsBeyond(hosted, _shares.GetValueOrDefault(hosted.Owner), _quotas.BytesPerKeyMax) ? RelayStop.KeyBytes
        : IsBeyond(hosted, _all, _quotas.BytesMax) ? RelayStop.AllBytes
        : null;

    private static bool IsBeyond(HostedObject hosted, Share share, long bytesMax) =>
        share.Bytes + hosted.BytesToCome > bytesMax || (hosted.Pieces is not null && share.AttachmentBytes + hosted.BytesToCome > bytesMax / 5 * 4);

    private RelayLimit? Full(KeyId key)
    {
        if (ShareFull(key) is { } limit) return limit;
        if (_all.Objects >= _quotas.ObjectsMax) return RelayLimit.Objects;
        return Bytes >= _quotas.BytesMax ? RelayLimit.Bytes : null;
    }

    private RelayLimit? ShareFull(KeyId key)
    {
        var (objects, bytes, _) = _shares.GetValueOrDefault(key);
        if (objects >= _quotas.ObjectsPerKeyMax) return RelayLimit.ObjectsPerKey;
        return bytes >= _quotas.BytesPerKeyMax ? RelayLimit.BytesPerKey : null;
    }

    private string Describe(RelayLimit limit, KeyId key) => limit switch
    {
        RelayLimit.ObjectsPerKey => $"the key has {_shares.GetValueOrDefault(key).Objects} objects hosted already",
        RelayLimit.BytesPerKey => $"the key has {_shares.GetValueOrDefault(key).Bytes} bytes hosted already",
        RelayLimit.Objects => $"{_all.Objects} objects are hosted already",
        _ => $"{Bytes} bytes are hosted already",
    };

    private void Put(HostedObject hosted)
    {
        _hosted.Add(hosted.Id, hosted);
        Count(hosted, 1);
    }

    private HostedObject Replace(HostedObject before, HostedObject now)
    {
        Count(before, -1);
        Count(now, 1);
        return _hosted[now.Id] = now;
    }

    private void Count(HostedObject hosted, int sign)
    {
        var share = _shares.GetValueOrDefault(hosted.Owner).With(hosted, sign);
        if (share == default) _shares.Remove(hosted.Owner);   // Otherwise the table would grow forever, because keys are free to create.
        else _shares[hosted.Owner] = share;
        _all = _all.With(hosted, sign);
    }

    /// <summary>Quota usage: the number of objects other than attachments, the total bytes, and the bytes of attachments.</summary>
    private readonly record struct Share(int Objects, long Bytes, long AttachmentBytes)
    {
        public Share With(HostedObject hosted, int sign) => hosted.Pieces is null
            ? new(Objects + sign, Bytes + (sign * hosted.Bytes), AttachmentBytes)
            : new(Objects, Bytes + (sign * hosted.Bytes), AttachmentBytes + (sign * hosted.Bytes));
    }

    private const long HomeBytesMax = 16 << 20;   // Larger objects are not kept as homes, because anyone can make an object look like a home.

    // The extra retention for attachments. A device requests each attachment that it needs on only one day in 30, at any hour.
    // So the device's last sync can be this much later than its last request.
    private static readonly TimeSpan RemindersApart = TimeSpan.FromDays(31);
}
