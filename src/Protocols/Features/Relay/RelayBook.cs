using Hhs.Protocols.Relay;

namespace Hhs.Protocols;

/// <summary>Registry of the objects that a relay hosts. It applies the allow list, the quotas and the retention period.</summary>
/// <remarks>
/// <para>An object counts against the quota of the key id that first requested it.
/// It already counts while it is being fetched, so the quotas also limit a flood of requests for invented ids.
/// An object's permissions may be a separate object. That object counts against the same key, so that references cannot bypass the quotas.</para>
/// <para>Quotas apply per key, because a relay serves known users who move between networks (decision 030).</para>
/// <para>Attachments count only towards the byte quotas. They may use at most four fifths of each, so that photos never block other data.
/// No space is reserved for the missing parts of an attachment.</para>
/// <para>This class uses no clock. The caller passes the current time.</para>
/// </remarks>
/// <param name="allowed">The key ids that may have objects hosted, or null to allow all keys.</param>
/// <param name="quotas">The quotas.</param>
internal sealed class RelayBook(IReadOnlySet<KeyId>? allowed, RelayQuotaSettings quotas)
{
    private readonly Dictionary<ContentHash, HostedObject> _hosted = [];
    private readonly Dictionary<KeyId, QuotaUsage> _usageByKey = [];
    private readonly HashSet<ContentHash> _homes = [], _groups = [];
    private readonly RelayQuotaSettings _quotas = allowed is null ? quotas : quotas.ForKnownKeys();
    private QuotaUsage _totalUsage;

    /// <summary>
    /// Returns whether an expired object is a home object. With the recovery phrase, a user's data can be restored from the user's home object.
    /// </summary>
    /// <remarks>
    /// If a user has lost all devices, nobody requests the home object, so it expires. But that is exactly when recovery needs it.
    /// So an expired home object is kept while there is capacity.
    /// </remarks>
    internal Func<ContentHash, bool> IsHome { get; init; } = _ => false;

    /// <summary>Returns whether an expired object is a group. Like a home object, it is kept while there is capacity.</summary>
    internal Func<ContentHash, bool> IsGroup { get; init; } = _ => false;

    /// <summary>Returns whether a key without a quota was removed from a private object. Its attachments get half of the room that others leave.</summary>
    internal Func<KeyId, bool> IsRemoved { get; init; } = _ => false;

    /// <summary>Returns whether a removed key's files could belong to another object. They then have no limit of their own.</summary>
    internal Func<KeyId, bool> HasOtherObjects { get; init; } = _ => false;

    /// <summary>Returns whether an object is beyond the room that a members-only relay gives its owner.</summary>
    internal Func<HostedObject, bool> ExceedsMemberRoom { get; init; } = _ => false;

    /// <summary>Extra time added to the retention period. After a restart, an object's saved <c>LastUsed</c> time may be out of date by this much.</summary>
    internal TimeSpan RetentionGrace { get; init; }

    /// <summary>
    /// The time of the last scan for references to attachments.
    /// Using an object also counts as using its attachments, but only such a scan records that.
    /// So an attachment is dropped only if it had already expired at the time of the scan.
    /// </summary>
    internal DateTimeOffset ReferencesScannedAt { get; set; }

    /// <summary>The keys that the last scan has found to be devices of a group. Their expired attachments are kept while there is capacity.</summary>
    /// <remarks>A relay cannot read which files a group refers to, and the members of an idle group send no reminders.</remarks>
    internal IReadOnlySet<KeyId> GroupDevices { get; set; } = new HashSet<KeyId>();

    /// <summary>The attachments that the last scan has found named in a group. They are kept like that too, even if their owner is no member.</summary>
    internal IReadOnlySet<ContentHash> GroupFiles { get; set; } = new HashSet<ContentHash>();

    /// <summary>The spaces that their owners have upgraded to groups. They expire, because they keep texts that their groups have erased.</summary>
    internal IReadOnlySet<ContentHash> UpgradedSpaces { get; set; } = new HashSet<ContentHash>();

    /// <summary>The objects that are hosted or being fetched.</summary>
    public IReadOnlyCollection<HostedObject> Hosted => _hosted.Values;

    /// <summary>The total stored size of all hosted objects, in bytes.</summary>
    public long Bytes => _totalUsage.Bytes;

    /// <summary>Returns the hosted object with this id, or null if it is not hosted.</summary>
    public HostedObject? Find(ContentHash id) => _hosted.GetValueOrDefault(id);

    /// <summary>Decides a key's request to host an object. If a quota is reached, expired objects are dropped first to free capacity.</summary>
    public RelayVerdict Ask(ContentHash id, KeyId key, DateTimeOffset now) => Ask(id, key, now, expiryTime: now);

    /// <summary>Decides a request like the public overload, but drops only objects that had expired at <paramref name="expiryTime"/>.</summary>
    internal RelayVerdict Ask(ContentHash id, KeyId key, DateTimeOffset now, DateTimeOffset expiryTime)
    {
        if (allowed is not null && !allowed.Contains(key))
            return new RelayVerdict.Refused(new(RejectCode.Declined, "the key is not allowed to have objects hosted"), []);
        if (_hosted.ContainsKey(id))
        {
            Used(id, now);
            return new RelayVerdict.Hosted();
        }
        var dropped = new List<ContentHash>();
        if (ReachedLimit(key) is not null)
        {
            foreach (var due in Due(expiryTime))
            {
                if (ReachedLimit(key) is null) break;
                Forget(due);
                dropped.Add(due);
            }
            dropped.AddRange(ForgetKept(expiryTime, () => ReachedLimit(key) is not null, kept => MakesRoomFor(key, kept)));
        }
        if (ReachedLimit(key) is { } limit) return new RelayVerdict.Refused(new(RejectCode.OverLimit, Describe(limit, key)), dropped) { Limit = limit };
        Put(new(id, key, now));
        return new RelayVerdict.Accepted(dropped);
    }

    /// <summary>Restores an object that was hosted before a restart. The object is not dropped even if the quotas have been lowered.</summary>
    public void Restore(HostedObject hosted) =>
        Put(hosted with { Users = 0, Stopped = IsTooLarge(hosted, _quotas) ? RelayStop.ObjectBytes : null });

    /// <summary>Removes an object from the registry, for example because it could not be fetched.</summary>
    public void Forget(ContentHash id)
    {
        if (_hosted.Remove(id, out var removed)) UpdateUsage(removed, -1);
        _homes.Remove(id);
        _groups.Remove(id);
    }

    /// <summary>Records a use of the object, which restarts its retention period.</summary>
    public void Used(ContentHash id, DateTimeOffset now)
    {
        if (_hosted.TryGetValue(id, out var hosted) && now > hosted.LastUsed) _hosted[id] = hosted with { LastUsed = now };
    }

    /// <summary>Moves each last use that lies in the future back to now. A clock that was ahead would otherwise keep those objects for too long.</summary>
    internal void CorrectFutureUses(DateTimeOffset now)
    {
        foreach (var hosted in _hosted.Values.Where(o => o.LastUsed > now).ToList()) _hosted[hosted.Id] = hosted with { LastUsed = now };
    }

    /// <summary>Sets the number of connected peers that sync the object, and records a use.</summary>
    public void SetUsers(ContentHash id, int users, DateTimeOffset now)
    {
        Used(id, now);
        if (_hosted.TryGetValue(id, out var hosted)) _hosted[id] = hosted with { Users = users };
    }

    /// <summary>
    /// Updates the object's size. Returns the exceeded limit if the relay must now stop syncing the object.
    /// Returns null if the object may keep syncing, or was already stopped.
    /// </summary>
    public RelayStop? Grew(ContentHash id, long bytes, DateTimeOffset now)
    {
        if (!_hosted.TryGetValue(id, out var hosted)) return null;
        bool isNew = hosted.Bytes == 0;
        hosted = Replace(hosted, hosted.WithStoredBytes(bytes));
        // An almost complete attachment may finish even if it exceeds a quota, because stopping it would save almost no space.
        bool isNearlyComplete = hosted is { Pieces: not null, RemainingBytes: 0 } && !isNew;
        var stop = hosted.Stopped is null && !isNearlyComplete ? ExceededLimit(hosted) : null;
        if (stop is not null) Replace(hosted, hosted with { Stopped = stop });
        Used(id, now);
        return stop;
    }

    /// <summary>
    /// Marks an object as an attachment with the number of pieces (chunks) that its first entry declares. Call this before <see cref="Grew"/>.
    /// </summary>
    internal void MarkAsAttachment(ContentHash id, int pieces)
    {
        if (_hosted.TryGetValue(id, out var hosted)) Replace(hosted, hosted with { Pieces = pieces });
    }

    /// <summary>Charges an object to the first of the keys that is allowed and has room for it. Returns false if there is none.</summary>
    /// <remarks>A fifth of the key's bytes must stay free, so that taking over an object does not stop the key's own.</remarks>
    internal bool TryChangeOwner(ContentHash id, IEnumerable<KeyId> keys)
    {
        var hosted = _hosted[id];
        foreach (var key in keys)
        {
            if (allowed is not null && !allowed.Contains(key)) continue;
            var usage = _usageByKey.GetValueOrDefault(key).With(hosted, 1);
            if (usage.Objects > _quotas.ObjectsPerKeyMax || usage.Bytes > _quotas.BytesPerKeyMax / 5 * 4) continue;
            Replace(hosted, hosted with { Owner = key });
            return true;
        }
        return false;
    }

    /// <summary>Resumes a stopped object, regardless of the quotas.</summary>
    internal void Resume(ContentHash id) => Replace(_hosted[id], _hosted[id] with { Stopped = null });

    /// <summary>Returns true if an object exceeds the size limit for one object. That limit does not apply to attachments.</summary>
    internal static bool IsTooLarge(HostedObject hosted, RelayQuotaSettings quotas) => hosted.Pieces is null && hosted.Bytes > quotas.ObjectBytesMax;

    /// <summary>
    /// Returns the objects to drop because their retention period has expired, oldest first. Objects that a connected peer syncs are excluded.
    /// Without <see cref="RelayQuotaSettings.DeleteUnused"/>, expired objects stay until their room is needed.
    /// </summary>
    public IReadOnlyList<ContentHash> Due(DateTimeOffset now) => [.. ExpiredObjects(now).Where(o => !IsKeptWhileThereIsRoom(o)).Select(o => o.Id)];

    /// <summary>
    /// Returns true if any attachment's retention period has expired.
    /// This check ignores whether an object that refers to the attachment was used since the last scan.
    /// </summary>
    internal bool HasExpiredAttachments(DateTimeOffset now) => _hosted.Values.Any(o => o.Pieces is not null && IsExpired(o, now));

    /// <summary>
    /// Frees capacity for an object that has grown beyond a quota, and returns the removed ids.
    /// It removes the expired objects that are otherwise kept while there is room.
    /// </summary>
    internal IReadOnlyList<ContentHash> FreeCapacityFor(ContentHash id, DateTimeOffset now) => Find(id) is not { } grown ? []
        : ForgetKept(now, () => ExceededLimit(grown) is not null, kept => ExceededLimit(grown) switch
        {
            RelayStop.AllBytes => true,
            RelayStop.KeyBytes => kept.Owner == grown.Owner,
            _ => false,
        });

    /// <summary>Resumes the stopped objects that fit into the quotas again. Returns their ids.</summary>
    public IReadOnlyList<ContentHash> Resume()
    {
        var resumed = _hosted.Values.Where(o => o.Stopped is not null && ExceededLimit(o) is null).Select(o => o.Id).ToList();
        foreach (var id in resumed) Resume(id);
        return resumed;
    }

    private IEnumerable<HostedObject> ExpiredObjects(DateTimeOffset now) =>
        _hosted.Values.Where(o => IsExpired(o, now) && (o.Pieces is null || IsExpired(o, ReferencesScannedAt))).OrderBy(o => o.LastUsed).ThenBy(o => o.Id);

    private bool IsExpired(HostedObject hosted, DateTimeOffset at) =>
        hosted.Users == 0 && at - hosted.LastUsed - RetentionGrace - (hosted.Pieces is null ? TimeSpan.Zero : AttachmentGrace) >= _quotas.Retain;

    private bool IsProtectedHome(HostedObject hosted)
    {
        if (hosted.Bytes > HomeBytesMax || hosted.Pieces is not null) return false;
        if (!_homes.Contains(hosted.Id) && IsHome(hosted.Id)) _homes.Add(hosted.Id);
        return _homes.Contains(hosted.Id);
    }

    private bool IsKeptWhileThereIsRoom(HostedObject hosted) => (!_quotas.DeleteUnused && !UpgradedSpaces.Contains(hosted.Id)) || IsDroppedLast(hosted);

    private bool IsDroppedLast(HostedObject hosted)
    {
        if (_groups.Contains(hosted.Id) || IsProtectedHome(hosted)) return true;
        return hosted.Pieces is null ? IsGroup(hosted.Id) && _groups.Add(hosted.Id) : GroupDevices.Contains(hosted.Owner) || GroupFiles.Contains(hosted.Id);
    }

    // Removes expired objects until there is enough capacity. The files of groups go after all others, and groups and home objects go last.
    // freesCapacity says whether removing an object would help. For example, removing Bob's object frees nothing in Ann's quota.
    private List<ContentHash> ForgetKept(DateTimeOffset now, Func<bool> lacksCapacity, Func<HostedObject, bool> freesCapacity)
    {
        var forgotten = new List<ContentHash>();
        foreach (var kept in ExpiredObjects(now).Where(IsKeptWhileThereIsRoom).OrderBy(IsDroppedLast).ThenBy(o => o.Pieces is null).ToList())
        {
            if (!lacksCapacity()) break;
            if (!freesCapacity(kept)) continue;
            Forget(kept.Id);
            forgotten.Add(kept.Id);
        }
        return forgotten;
    }

    // Attachments do not count as objects.
    private bool MakesRoomFor(KeyId key, HostedObject kept) =>
        (kept.Owner == key || ReachedKeyLimit(key) is null) && (kept.Pieces is null || ReachedLimit(key) is RelayLimit.Bytes or RelayLimit.BytesPerKey);

    private RelayStop? ExceededLimit(HostedObject hosted) =>
        IsTooLarge(hosted, _quotas) ? RelayStop.ObjectBytes
        : Exceeds(hosted, _usageByKey.GetValueOrDefault(hosted.Owner), _quotas.BytesPerKeyMax) ? RelayStop.KeyBytes
        : Exceeds(hosted, TotalUsageFor(hosted.Owner), _quotas.BytesMax) ? RelayStop.AllBytes
        : ExceedsMemberRoom(hosted) ? RelayStop.KeyBytes
        : ExceedsRemovedShare(hosted) && !HasOtherObjects(hosted.Owner) ? RelayStop.KeyBytes
        : null;

    /// <summary>Returns whether an attachment takes a removed key beyond half of the room that others leave.</summary>
    internal bool ExceedsRemovedShare(HostedObject hosted)
    {
        if (hosted.Pieces is null || !IsRemoved(hosted.Owner)) return false;
        long used = _usageByKey.GetValueOrDefault(hosted.Owner).AttachmentBytes;
        long free = Math.Min(_quotas.BytesMax - _totalUsage.Bytes, (_quotas.BytesMax / 5 * 4) - _totalUsage.AttachmentBytes);
        return used + hosted.RemainingBytes > (used + free) / 2;
    }

    // Declined attachments are about to be dropped. They must not get another key's file declined, because its device would not retry for a day.
    private QuotaUsage TotalUsageFor(KeyId key)
    {
        long declinedOfOthers = _totalUsage.DeclinedBytes - _usageByKey.GetValueOrDefault(key).DeclinedBytes;
        return _totalUsage with { AttachmentBytes = _totalUsage.AttachmentBytes - declinedOfOthers };
    }

    private static bool Exceeds(HostedObject hosted, QuotaUsage usage, long bytesMax) =>
        usage.Bytes + hosted.RemainingBytes > bytesMax || (hosted.Pieces is not null && usage.AttachmentBytes + hosted.RemainingBytes > bytesMax / 5 * 4);

    private RelayLimit? ReachedLimit(KeyId key)
    {
        if (ReachedKeyLimit(key) is { } limit) return limit;
        if (_totalUsage.Objects >= _quotas.ObjectsMax) return RelayLimit.Objects;
        return Bytes >= _quotas.BytesMax ? RelayLimit.Bytes : null;
    }

    private RelayLimit? ReachedKeyLimit(KeyId key)
    {
        var (objects, bytes, _, _) = _usageByKey.GetValueOrDefault(key);
        if (objects >= _quotas.ObjectsPerKeyMax) return RelayLimit.ObjectsPerKey;
        return bytes >= _quotas.BytesPerKeyMax ? RelayLimit.BytesPerKey : null;
    }

    private string Describe(RelayLimit limit, KeyId key) => limit switch
    {
        RelayLimit.ObjectsPerKey => $"the key has {_usageByKey.GetValueOrDefault(key).Objects} objects hosted already",
        RelayLimit.BytesPerKey => $"the key has {_usageByKey.GetValueOrDefault(key).Bytes} bytes hosted already",
        RelayLimit.Objects => $"{_totalUsage.Objects} objects are hosted already",
        _ => $"{Bytes} bytes are hosted already",
    };

    private void Put(HostedObject hosted)
    {
        _hosted.Add(hosted.Id, hosted);
        UpdateUsage(hosted, 1);
    }

    private HostedObject Replace(HostedObject before, HostedObject updated)
    {
        UpdateUsage(before, -1);
        UpdateUsage(updated, 1);
        return _hosted[updated.Id] = updated;
    }

    private void UpdateUsage(HostedObject hosted, int sign)
    {
        var usage = _usageByKey.GetValueOrDefault(hosted.Owner).With(hosted, sign);
        // Remove a key that has no usage. Otherwise the table would grow forever, because anyone can create keys.
        if (usage == default) _usageByKey.Remove(hosted.Owner);
        else _usageByKey[hosted.Owner] = usage;
        _totalUsage = _totalUsage.With(hosted, sign);
    }

    /// <summary>Quota usage: the number of objects other than attachments, the total bytes, and the bytes of all and of declined attachments.</summary>
    private readonly record struct QuotaUsage(int Objects, long Bytes, long AttachmentBytes, long DeclinedBytes)
    {
        public QuotaUsage With(HostedObject hosted, int sign)
        {
            long bytes = sign * hosted.Bytes;
            if (hosted.Pieces is null) return this with { Objects = Objects + sign, Bytes = Bytes + bytes };
            return new(Objects, Bytes + bytes, AttachmentBytes + bytes, DeclinedBytes + (hosted.Stopped is null ? 0 : bytes));
        }
    }

    // The maximum size of a home object, which is kept after it expires so that a user can recover an account.
    // The limit is needed because anyone can make an object look like a home object.
    private const long HomeBytesMax = 16 << 20;

    // The extra retention for attachments. A device requests each needed attachment again only once in 30 days, at any hour of that day.
    // So an attachment may look up to 31 days idle although the device has just synced.
    private static readonly TimeSpan AttachmentGrace = TimeSpan.FromDays(31);
}
