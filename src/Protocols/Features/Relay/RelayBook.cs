using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Protocols.Relay;

/// <summary>Register of a relay's objects: the allow list, quotas and retention.</summary>
/// <remarks>
/// An object counts for the key id that asked for it first, from that moment on: what is only being fetched takes a place too,
/// so that a flood of invented ids is bounded like one of objects. No clock in here: times are arguments.
/// The capability object that an object is judged by counts for the same key, or references would be a way around the quotas. Quotas are by key, and not by
/// network as a tracker's are: a relay serves people whom it knows, and they move between networks (decision 030).
/// Attachments count by bytes alone, and get four fifths of them: so photos never stop a list. Nothing is reserved for pieces that are to come.
/// </remarks>
/// <param name="allowed">Key ids that may have objects hosted; null for all.</param>
/// <param name="quotas">The bounds.</param>
[EditorBrowsable(Never)] public sealed class RelayBook(IReadOnlySet<KeyId>? allowed, RelayQuotaSettings quotas)
{
    private readonly Dictionary<ContentHash, HostedObject> _hosted = [];
    private readonly Dictionary<KeyId, Share> _shares = [];
    private readonly HashSet<ContentHash> _homes = [];
    private readonly RelayQuotaSettings _quotas = allowed is null ? quotas : quotas.ForKnownKeys();
    private Share _all;

    /// <summary>Whether an object is a person's home. Asked only about objects that nobody has used for a long time.</summary>
    /// <remarks>A recovery phrase leads to its home alone, which is unused when all devices are lost. So a home stays while there is room.</remarks>
    internal Func<ContentHash, bool> IsHome { get; init; } = _ => false;

    /// <summary>Time that all stays beyond the retention: the last use before a restart can be so much later than the one that was restored.</summary>
    internal TimeSpan Slack { get; init; }

    /// <summary>When the uses of objects last counted for the attachments that they name. An attachment is due only if it had expired by then.</summary>
    internal DateTimeOffset NamesReadAt { get; set; }

    /// <summary>What is hosted, or being fetched.</summary>
    public IReadOnlyCollection<HostedObject> Hosted => _hosted.Values;

    /// <summary>Stored bytes of all that is hosted.</summary>
    public long Bytes => _all.Bytes;

    /// <summary>The hosted object; null when it is none.</summary>
    public HostedObject? Find(ContentHash id) => _hosted.GetValueOrDefault(id);

    /// <summary>The key id asks for the object.</summary>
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

    /// <summary>The object is hosted since before a restart. Quotas that were lowered meanwhile drop nothing.</summary>
    public void Restore(HostedObject hosted) =>
        Put(hosted with { Users = 0, Stopped = IsTooLarge(hosted, _quotas) ? RelayStop.ObjectBytes : null });

    /// <summary>The object is not hosted any more: it could not be fetched.</summary>
    public void Forget(ContentHash id)
    {
        if (_hosted.Remove(id, out var gone)) Count(gone, -1);
        _homes.Remove(id);
    }

    /// <summary>Somebody has used the object.</summary>
    public void Used(ContentHash id, DateTimeOffset now)
    {
        if (_hosted.TryGetValue(id, out var hosted) && now > hosted.LastUsed) _hosted[id] = hosted with { LastUsed = now };
    }

    /// <summary>So many connected peers take part in the object from now on.</summary>
    public void SetUsers(ContentHash id, int users, DateTimeOffset now)
    {
        Used(id, now);
        if (_hosted.TryGetValue(id, out var hosted)) _hosted[id] = hosted with { Users = users };
    }

    /// <summary>The object takes so many bytes now. Answers why it is not to be carried any more, once; null while it is, or when that was said.</summary>
    public RelayStop? Grew(ContentHash id, long bytes, DateTimeOffset now)
    {
        if (!_hosted.TryGetValue(id, out var hosted)) return null;
        bool isNew = hosted.Bytes == 0;
        hosted = Replace(hosted, hosted.Taking(bytes));
        bool isNearlyWhole = hosted is { Pieces: not null, BytesToCome: 0 } && !isNew;   // to stop it now would save nothing
        var stop = hosted.Stopped is null && !isNearlyWhole ? Beyond(hosted) : null;
        _hosted[id] = hosted with { Stopped = hosted.Stopped ?? stop };
        Used(id, now);
        return stop;
    }

    /// <summary>The object's first entry says that it is an attachment of so many pieces. Comes before <see cref="Grew"/>.</summary>
    internal void IsAttachment(ContentHash id, int pieces)
    {
        if (_hosted.TryGetValue(id, out var hosted)) Replace(hosted, hosted with { Pieces = pieces });
    }

    /// <summary>Carries a stopped object again, whatever room there is.</summary>
    internal void Resume(ContentHash id) => _hosted[id] = _hosted[id] with { Stopped = null };

    /// <summary>Whether an object is beyond the bound for logs that grow.</summary>
    internal static bool IsTooLarge(HostedObject hosted, RelayQuotaSettings quotas) => hosted.Pieces is null && hosted.Bytes > quotas.ObjectBytesMax;

    /// <summary>Objects that nobody has used for so long that they are to be dropped, oldest first; none that a connected peer takes part in.</summary>
    public IReadOnlyList<ContentHash> Due(DateTimeOffset now) => [.. Unused(now).Where(o => !IsSpared(o)).Select(o => o.Id)];

    /// <summary>Whether an attachment would be due, unless an object that was used since names it.</summary>
    internal bool HasExpiredAttachments(DateTimeOffset now) => _hosted.Values.Any(o => o.Pieces is not null && IsExpired(o, now));

    /// <summary>Forgets unused homes, oldest first, as far as that makes room for an object that has grown; answers them.</summary>
    internal IReadOnlyList<ContentHash> MakeRoomFor(ContentHash id, DateTimeOffset now) => Find(id) is not { } grown ? []
        : ForgetHomes(now, () => Beyond(grown) is not null, owner => Beyond(grown) switch
        {
            RelayStop.AllBytes => true,
            RelayStop.KeyBytes => owner == grown.Owner,
            _ => false,
        });

    /// <summary>Carries again those that were stopped for want of room where there is room now; answers them.</summary>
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

    // A key that has filled its own share gains nothing by the homes of others.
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
        if (share == default) _shares.Remove(hosted.Owner);   // or keys that cost nothing would be remembered for ever
        else _shares[hosted.Owner] = share;
        _all = _all.With(hosted, sign);
    }

    /// <summary>Use of the relay: objects other than attachments, the bytes of all, and those of attachments.</summary>
    private readonly record struct Share(int Objects, long Bytes, long AttachmentBytes)
    {
        public Share With(HostedObject hosted, int sign) => hosted.Pieces is null
            ? new(Objects + sign, Bytes + (sign * hosted.Bytes), AttachmentBytes)
            : new(Objects, Bytes + (sign * hosted.Bytes), AttachmentBytes + (sign * hosted.Bytes));
    }

    private const long HomeBytesMax = 16 << 20;   // anybody can make an object look like a home

    // A device that syncs asks for each attachment that it needs on one day in 30, at any hour. So its last sync can be that much later.
    private static readonly TimeSpan RemindersApart = TimeSpan.FromDays(31);
}
