using System.Security.Claims;
using System.Text;
using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>A user's device with its latest login.</summary>
/// <param name="User">The hash of the user's id.</param>
/// <param name="Key">The device's key, as authenticated by the handshake.</param>
/// <param name="Claims">The claims that are passed to the access callback, even while the device is offline.</param>
/// <param name="Issued">The time when the login began, or null if the app's authentication does not provide it.</param>
/// <param name="Used">The time when the device last connected.</param>
internal sealed record LoginDevice(ContentHash User, KeyId Key, ClaimsPrincipal Claims, DateTimeOffset? Issued, DateTimeOffset Used)
{
    /// <summary>The user's id as the app knows it. It is null in a device that was read from the store.</summary>
    public string? UserId { get; init; }
}

/// <summary>A device's right in one collection. <c>Writer</c> is the key that has the write permission, or null for a viewer.</summary>
internal sealed record DeviceRight(KeyId Device, string Name, ContentHash Object, KeyId? Writer)
{
    /// <summary>The device's previous key, if the device has replaced it while this server still lets it write.</summary>
    public KeyId? FormerWriter { get; init; }

    /// <summary>The time when the device closed the collection, or null if it has a copy.</summary>
    public DateTimeOffset? ClosedAt { get; init; }

    /// <summary>The device's public key in Base64, if the device may hold a deferred grant for it. A revocation needs the key to rebuild that grant.</summary>
    public string? DeferredKey { get; init; }

    public IEnumerable<KeyId> Writers => new[] { FormerWriter, Writer }.OfType<KeyId>();
}

/// <summary>Allows a device to repeat the unsaved writes of a retired key. See <see cref="ReplayPermits"/>.</summary>
internal sealed record ReplayPermit(KeyId Device, string Name, KeyId Writer);

/// <summary>Stores devices and their rights. Each record is a separate setting in the store, so cluster nodes never overwrite each other's records.</summary>
/// <remarks>Any thread may call this class, except between <see cref="StartBuffering"/> and <see cref="StopBuffering"/>.</remarks>
internal sealed class LoginRecords(IJournal journal, SettingsBuffer? settings = null)
{
    private readonly SettingsBuffer _settings = settings ?? new(journal);
    private bool _hasSnapshot;   // True if the user's rights before the next commit are saved.

    private RecordsByName ByName => field ??= new(_settings);

    /// <summary>Collects the following writes into one commit, and reads each record only once.</summary>
    public void StartBuffering() => _settings.Start();

    /// <summary>Reads the records that storing these rights will need, in one round trip.</summary>
    public void Prefetch(ContentHash user, IEnumerable<DeviceRight> rights) => _settings.Prefetch(rights.SelectMany(right => (string[])
    [
        KeyOfRight(user, right.Name, right.Device),
        ServerKeys.Owner + right.Writer,
        KeyOf(ServerKeys.Author, right.Object, right.Writer),
        ServerKeys.Collection + right.Object,
        CheckKeys.Mark(right.Object),
        StoreKeys.AttachmentsIn + right.Object,
    ]));

    /// <summary>Stores the collected writes, and goes on collecting.</summary>
    public void Commit()
    {
        _settings.Commit();
        _hasSnapshot = false;
    }

    /// <summary>Stores the collected writes. Each further write has a commit of its own.</summary>
    public void StopBuffering()
    {
        _settings.Stop();
        _hasSnapshot = false;
    }

    public IReadOnlyList<LoginDevice> DevicesOf(ContentHash user) => ReadDevices(ServerKeys.Device, user);

    /// <summary>Returns the devices of all users, without reading their claims.</summary>
    public IEnumerable<(ContentHash User, KeyId Key, DateTimeOffset Used)> AllDevices() => ReadAll(ServerKeys.Device).Select(found => (
        ContentHash.Parse(found.Name.AsSpan(0, ContentHash.TextLength)),
        KeyId.Parse(found.Name.AsSpan(ContentHash.TextLength + 1)),
        ParseTime(found.Text.Split(' ')[1])!.Value));

    /// <summary>Returns a user's id in quotes, for a message after the word "user". Only the hash is left of a user without a device.</summary>
    public string DescribeUser(ContentHash user, Func<ClaimsPrincipal, string?> userIdOf) =>
        DevicesOf(user).Concat(RetiredDevicesOf(user)).FirstOrDefault() is { } device ? $"'{userIdOf(device.Claims)}'" : $"with the hash {user}";

    public LoginDevice? FindDevice(ContentHash user, KeyId key) => FindDevice(ServerKeys.Device, user, key);

    public bool HasDevice(ContentHash user, KeyId key) => Get(KeyOf(ServerKeys.Device, user, key)) is not null;

    /// <summary>Returns true if a device is stored with exactly this login and time.</summary>
    public bool Holds(LoginDevice device) => Get(KeyOf(ServerKeys.Device, device)) == WriteDevice(device);

    public void Put(LoginDevice device) => Put(KeyOf(ServerKeys.Device, device), WriteDevice(device));

    public void Delete(LoginDevice device)
    {
        Put(KeyOf(ServerKeys.Device, device), null);
        SetProgress(device, null);
    }

    /// <summary>Deletes the devices and keys of a user without rights. The time of the revocation stays, so that earlier logins stay invalid.</summary>
    public void DeleteUser(ContentHash user)
    {
        foreach (var (key, _) in ReadAll(ServerKeys.Owner).Where(found => found.Text == $"{user}")) Put(ServerKeys.Owner + key, null);
        foreach (var device in DevicesOf(user)) Delete(device);
        Put(ServerKeys.Created + user, null);
        Put(ServerKeys.Written + user, null);
        Put(ServerKeys.ReturnedBytes + user, null);
        foreach (var (objectId, _) in ReadAll($"{ServerKeys.MergeBytes}{user}/")) Put($"{ServerKeys.MergeBytes}{user}/{objectId}", null);
    }

    public DeviceProgress? ProgressOf(LoginDevice device) => Get(KeyOf(ServerKeys.Progress, device)) is { } text ? DeviceProgress.Parse(text) : null;

    public void SetProgress(LoginDevice device, DeviceProgress? progress) => Put(KeyOf(ServerKeys.Progress, device), progress?.ToText());

    public IReadOnlyList<LoginDevice> RetiredDevicesOf(ContentHash user) => ReadDevices(ServerKeys.RetiredDevice, user);

    public LoginDevice? FindRetiredDevice(ContentHash user, KeyId key) => FindDevice(ServerKeys.RetiredDevice, user, key);

    public void PutRetired(LoginDevice device) => Put(KeyOf(ServerKeys.RetiredDevice, device), WriteDevice(device));

    public void DeleteRetired(LoginDevice device) => Put(KeyOf(ServerKeys.RetiredDevice, device), null);

    /// <summary>Returns a user's replay permits in one collection, or in all collections if the name is null.</summary>
    public IReadOnlyList<ReplayPermit> PermitsOf(ContentHash user, string? name = null) =>
        [.. ReadByCollection($"{ServerKeys.ReplayPermit}{user}/", name).Select(found => new ReplayPermit(KeyId.Parse(found.Text), found.Name, found.Key))];

    public void Put(ContentHash user, ReplayPermit permit) => ByName.Put(KeyOfPermit(user, permit), $"{permit.Device}");

    public void Delete(ContentHash user, ReplayPermit permit) => ByName.Put(KeyOfPermit(user, permit), null);

    public ContentHash? OwnerOf(KeyId key) => Get(ServerKeys.Owner + key) is { } user ? ContentHash.Parse(user) : null;

    public void SetOwner(KeyId key, ContentHash? user)
    {
        if (user is null && OwnerOf(key) is { } owner && RightsOf(owner).FirstOrDefault(right => right.Writer == key) is { } held && NeedsSnapshot(held))
            SnapshotRights(owner);
        Put(ServerKeys.Owner + key, user?.ToString());
    }

    /// <summary>Returns the name of the collection that an object holds, or null if none is recorded.</summary>
    public string? NameOf(ContentHash objectId) => Get(ServerKeys.Collection + objectId);

    public void SetName(ContentHash objectId, string name) => Put(ServerKeys.Collection + objectId, name);

    /// <summary>Returns the setting that <see cref="SetName"/> writes, for a commit with other settings.</summary>
    public static KeyValuePair<string, ReadOnlyMemory<byte>?> NameSetting(ContentHash objectId, string name) =>
        new(ServerKeys.Collection + objectId, Encoding.UTF8.GetBytes(name));

    public void DeleteName(ContentHash objectId) => Put(ServerKeys.Collection + objectId, null);

    public void SetChecked(ContentHash objectId, bool isChecked) => CheckedObjects.Mark(_settings, objectId, isChecked);

    /// <summary>Returns true if a list is known to have its order.</summary>
    public bool HasOrder(ContentHash objectId) => Get(ServerKeys.Ordered + objectId) is not null;

    public void SetHasOrder(ContentHash objectId) => Put(ServerKeys.Ordered + objectId, "1");

    /// <summary>Deletes the records about a dropped object.</summary>
    public void DeleteRecordsOf(ContentHash objectId)
    {
        string[] kinds = [ServerKeys.Author, ServerKeys.Check, ServerKeys.Collection, ServerKeys.CopiedFile,
            ServerKeys.MissingFile, ServerKeys.Ordered, ServerKeys.Readable];
        var records = kinds.SelectMany(kind => _settings.Settings(kind + objectId));
        _settings.Write(records.Select(record => (record.Key, (byte[]?)null)));
    }

    /// <summary>Returns the id of the user who wrote to an object with a key, or null if it is unknown. The record outlasts the key's permission.</summary>
    public string? UserIdOf(ContentHash objectId, KeyId writer) => Get(KeyOf(ServerKeys.Author, objectId, writer));

    public void SetUserId(ContentHash objectId, KeyId writer, string userId) => Put(KeyOf(ServerKeys.Author, objectId, writer), userId);

    /// <summary>Returns all keys with which a user may write to an object, or could do so earlier.</summary>
    public IEnumerable<KeyId> WritersOf(ContentHash objectId, string userId) =>
        ReadAll($"{ServerKeys.Author}{objectId}/").Where(found => found.Text == userId).Select(found => KeyId.Parse(found.Name));

    /// <summary>Returns the files that had not arrived when an object replaced a forgotten history, each with the user who may still upload it.</summary>
    public IEnumerable<(ContentHash File, ContentHash User)> MissingFilesOf(ContentHash objectId) =>
        ReadAll($"{ServerKeys.MissingFile}{objectId}/").Select(found => (ContentHash.Parse(found.Name), ContentHash.Parse(found.Text)));

    public void SetMissingFile(ContentHash objectId, ContentHash file, ContentHash user) => Put($"{ServerKeys.MissingFile}{objectId}/{file}", $"{user}");

    public void DeleteNameAndAuthor(DeviceRight right)
    {
        DeleteName(right.Object);
        Put(ServerKeys.Ordered + right.Object, null);
        if (right.Writer is { } writer) Put(KeyOf(ServerKeys.Author, right.Object, writer), null);
    }

    /// <summary>Returns the rights of all devices of a user in one collection, or in all collections if the name is null.</summary>
    public IReadOnlyList<DeviceRight> RightsOf(ContentHash user, string? name = null) =>
        [.. ReadByCollection($"{ServerKeys.Right}{user}/", name).Select(found => ReadRight(found.Key, found.Name, found.Text))];

    public DeviceRight? FindRight(ContentHash user, string name, KeyId device) =>
        Get(KeyOfRight(user, name, device)) is { } text ? ReadRight(device, name, text) : null;

    public void Put(ContentHash user, DeviceRight right)
    {
        var (key, text) = (KeyOfRight(user, right.Name, right.Device), WriteRight(right));
        string? old = Get(key);
        if (old == text) return;
        if (NeedsSnapshot(right) && (old is not null || RightsOf(user, right.Name).All(other => other.Object != right.Object))) SnapshotRights(user);
        ByName.Put(key, text);
    }

    public void Delete(ContentHash user, DeviceRight right)
    {
        if (NeedsSnapshot(right)) SnapshotRights(user);
        ByName.Put(KeyOfRight(user, right.Name, right.Device), null);
    }

    public void MarkClosed(LoginDevice device, string name, DateTimeOffset now)
    {
        string key = KeyOfRight(device.User, name, device.Key);
        if (Get(key) is { } text) ReplaceIfUnchanged(key, text, WriteRight(ReadRight(device.Key, name, text) with { ClosedAt = now }));
    }

    /// <summary>Points all users' rights in a collection to the object that has replaced its former one.</summary>
    public void MoveRights(string name, ContentHash oldId, ContentHash newId)
    {
        foreach (var (key, text) in ByName.Read(ServerKeys.Right, name).Where(found => found.Text.StartsWith($"{oldId}", StringComparison.Ordinal)))
            ReplaceIfUnchanged(key, text, $"{newId}{text[ContentHash.TextLength..]}");
    }

    /// <summary>Deletes all users' rights in the objects of a deleted collection, their replay permits, and the findings about it.</summary>
    public void DeleteRights(string name, IReadOnlyCollection<ContentHash> ids)
    {
        var obsolete = ByName.Read(ServerKeys.Right, name).Where(right => IsObsolete(ContentHash.Parse(right.Text.AsSpan(0, ContentHash.TextLength))));
        ByName.Delete(ByName.Read(ServerKeys.ReplayPermit, name).Concat(obsolete).Select(record => record.Key));
        FindingStore.DeleteAbout(journal, name);

        bool IsObsolete(ContentHash id) => ids.Contains(id) || !journal.Contains(id, id);
    }

    /// <summary>
    /// Adds one to the number of collections that the server has created for a user. Returns false, and counts nothing, if the user has reached the limit.
    /// </summary>
    public bool TryCountCreated(ContentHash user, int limit)
    {
        int count = (int)(ParseNumber(Get(ServerKeys.Created + user)) ?? 0);
        if (count < limit) Put(ServerKeys.Created + user, $"{count + 1}");
        return count < limit;
    }

    /// <summary>Adds to the bytes that a user has written on a day, and returns the sum. Only the count of the last day is kept.</summary>
    public long AddWrittenBytes(ContentHash user, long day, long bytes)
    {
        long earlier = Get(ServerKeys.Written + user)?.Split(' ') is [var storedDay, var count] && ParseNumber(storedDay) == day ? ParseNumber(count) ?? 0 : 0;
        if (bytes > 0) Put(ServerKeys.Written + user, $"{day} {earlier + bytes}");
        return earlier + bytes;
    }

    /// <summary>Returns the time of the user's last revocation, or null if there was none. Logins that began before that time are invalid.</summary>
    public DateTimeOffset? RevokedAt(ContentHash user) => ParseTime(Get(ServerKeys.Revoked + user));

    public void Revoke(ContentHash user, DateTimeOffset at) => Put(ServerKeys.Revoked + user, $"{at.UtcTicks}");

    /// <summary>
    /// Returns true if a file's reference was copied into the object <paramref name="to"/>, and the server has approved that copy.
    /// The readers of that object may then download the file.
    /// </summary>
    public bool IsCopied(ContentHash file, ContentHash to) => Get($"{ServerKeys.CopiedFile}{to}/{file}") is not null;

    public void SetCopied(ContentHash file, ContentHash to) => Put($"{ServerKeys.CopiedFile}{to}/{file}", "");

    // The rights of one commit change together, so they need only one snapshot. A collection without attached files needs none.
    private bool NeedsSnapshot(DeviceRight changing) => !_hasSnapshot && _settings.Get(StoreKeys.AttachmentsIn + changing.Object) is not null;

    // Saves the user's current rights before one of them changes. They later show whether the user was allowed to copy a file reference.
    private void SnapshotRights(ContentHash user)
    {
        new RightsHistory(journal).Snapshot(RightsOf(user));
        _hasSnapshot = _settings.IsStarted;
    }

    // Encodes a device with the claims of its login.
    // Claims whose type ends in "token" are left out, and so is ClaimsIdentity.BootstrapContext, because both can contain the bearer token itself.
    private static string WriteDevice(LoginDevice device)
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        new ClaimsPrincipal(device.Claims.Identities.Select(identity => new ClaimsIdentity(
            identity.Claims.Where(claim => !claim.Type.EndsWith("token", StringComparison.OrdinalIgnoreCase)),
            identity.AuthenticationType, identity.NameClaimType, identity.RoleClaimType))).WriteTo(writer);
        return $"{device.Issued?.UtcTicks} {device.Used.UtcTicks} {Convert.ToBase64String(bytes.ToArray())}";
    }

    private List<LoginDevice> ReadDevices(string kind, ContentHash user) =>
        [.. ReadAll($"{kind}{user}/").Select(found => ReadDevice(user, KeyId.Parse(found.Name), found.Text))];

    private LoginDevice? FindDevice(string kind, ContentHash user, KeyId key) => Get(KeyOf(kind, user, key)) is { } text ? ReadDevice(user, key, text) : null;

    private static LoginDevice ReadDevice(ContentHash user, KeyId key, string text)
    {
        string[] parts = text.Split(' ');
        using var claims = new BinaryReader(new MemoryStream(Convert.FromBase64String(parts[2])));
        return new(user, key, new(claims), ParseTime(parts[0]), ParseTime(parts[1])!.Value);
    }

    private static string KeyOf(string kind, LoginDevice device) => KeyOf(kind, device.User, device.Key);

    private static string KeyOf(string kind, ContentHash owner, KeyId? key) => $"{kind}{owner}/{key}";

    private static string KeyOfPermit(ContentHash user, ReplayPermit permit) => $"{ServerKeys.ReplayPermit}{user}/{permit.Name}\t{permit.Writer}";

    private static string KeyOfRight(ContentHash user, string name, KeyId device) => $"{ServerKeys.Right}{user}/{name}\t{device}";

    private static string WriteRight(DeviceRight right) =>
        $"{right.Object} {right.Writer}" + $" {right.FormerWriter} {right.ClosedAt?.UtcTicks} {right.DeferredKey}".TrimEnd();

    // Moves and deletions change rights without the users' locks, so a right that has just changed must not be overwritten.
    private void ReplaceIfUnchanged(string key, string expected, string text)
    {
        if (journal.Persistent is { } atomic) atomic.TryReplaceSetting(key, Encoding.UTF8.GetBytes(expected), Encoding.UTF8.GetBytes(text));
        else if (Get(key) == expected) Put(key, text);
    }

    private static DeviceRight ReadRight(KeyId device, string name, string text)
    {
        string[] ids = text.Split(' ');
        return new(device, name, ContentHash.Parse(ids[0]), KeyId.TryParse(ids[1], out var writer) ? writer : null)
        {
            FormerWriter = ids is [_, _, { Length: > 0 } former, ..] ? KeyId.Parse(former) : null,
            ClosedAt = ParseTime(ids.ElementAtOrDefault(3)),
            DeferredKey = ids.ElementAtOrDefault(4),
        };
    }

    // Reads records whose keys end in a collection's name, a tab and a key id.
    private IEnumerable<(string Name, KeyId Key, string Text)> ReadByCollection(string prefix, string? name)
    {
        string filter = name is null ? "" : $"{name}\t";
        foreach (var (rest, text) in ReadAll(prefix + filter))
        {
            string[] parts = (filter + rest).Split('\t');
            yield return (parts[0], KeyId.Parse(parts[1]), text);
        }
    }

    private static DateTimeOffset? ParseTime(string? text) => ParseNumber(text) is { } ticks ? new(ticks, TimeSpan.Zero) : null;

    private static long? ParseNumber(string? text) => long.TryParse(text, out long number) ? number : null;

    private string? Get(string key) => _settings.Get(key) is { } value ? Encoding.UTF8.GetString(value.Span) : null;

    private IEnumerable<(string Name, string Text)> ReadAll(string prefix) =>
        _settings.Settings(prefix).Select(found => (found.Key[prefix.Length..], Encoding.UTF8.GetString(found.Value.Span)));

    private void Put(string key, string? text) => _settings.Put(key, text is null ? null : Encoding.UTF8.GetBytes(text));
}
