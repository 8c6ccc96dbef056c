using System.Security.Claims;
using System.Text;
using Hhs.Actors.Journal;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;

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

    public IEnumerable<KeyId> Writers => new[] { FormerWriter, Writer }.OfType<KeyId>();
}

/// <summary>Allows a device to repeat the unsaved writes of a retired key. See <see cref="ReplayPermits"/>.</summary>
internal sealed record ReplayPermit(KeyId Device, string Name, KeyId Writer);

/// <summary>Stores devices and their rights. Each record is a separate setting in the store, so cluster nodes never overwrite each other's records.</summary>
internal sealed class LoginRecords(IJournal journal)
{
    public IReadOnlyList<LoginDevice> DevicesOf(ContentHash user) => [.. ReadAll($"device/{user}/").Select(found => ReadDevice(user, found.Name, found.Text))];

    public LoginDevice? FindDevice(ContentHash user, KeyId key) => Get($"device/{user}/{key}") is { } text ? ReadDevice(user, $"{key}", text) : null;

    public void Put(LoginDevice device) => Put($"device/{device.User}/{device.Key}", WriteDevice(device));

    public void Delete(LoginDevice device)
    {
        Put($"device/{device.User}/{device.Key}", null);
        SetProgress(device, null);
    }

    /// <summary>Deletes the devices and keys of a user without rights. The time of the revocation stays, so that earlier logins stay invalid.</summary>
    public void DeleteUser(ContentHash user)
    {
        foreach (var (key, _) in ReadAll("owner/").Where(found => found.Text == $"{user}")) Put($"owner/{key}", null);
        foreach (var device in DevicesOf(user)) Delete(device);
        Put($"created/{user}", null);
    }

    public DeviceProgress? ProgressOf(LoginDevice device) => Get($"progress/{device.User}/{device.Key}") is { } text ? DeviceProgress.Parse(text) : null;

    public void SetProgress(LoginDevice device, DeviceProgress? progress) => Put($"progress/{device.User}/{device.Key}", progress?.ToText());

    public IReadOnlyList<LoginDevice> RetiredDevicesOf(ContentHash user) =>
        [.. ReadAll($"retired/{user}/").Select(found => ReadDevice(user, found.Name, found.Text))];

    public LoginDevice? FindRetiredDevice(ContentHash user, KeyId key) => Get($"retired/{user}/{key}") is { } text ? ReadDevice(user, $"{key}", text) : null;

    public void PutRetired(LoginDevice device) => Put($"retired/{device.User}/{device.Key}", WriteDevice(device));

    public void DeleteRetired(LoginDevice device) => Put($"retired/{device.User}/{device.Key}", null);

    /// <summary>Returns a user's replay permits in one collection, or in all collections if the name is null.</summary>
    public IReadOnlyList<ReplayPermit> PermitsOf(ContentHash user, string? name = null) =>
        [.. ReadByCollection($"replay/{user}/", name).Select(found => new ReplayPermit(KeyId.Parse(found.Text), found.Name, found.Key))];

    public void Put(ContentHash user, ReplayPermit permit) => Put($"replay/{user}/{permit.Name}\t{permit.Writer}", $"{permit.Device}");

    public void Delete(ContentHash user, ReplayPermit permit) => Put($"replay/{user}/{permit.Name}\t{permit.Writer}", null);

    public ContentHash? OwnerOf(KeyId key) => Get($"owner/{key}") is { } user ? ContentHash.Parse(user) : null;

    public void SetOwner(KeyId key, ContentHash? user)
    {
        if (user is null && OwnerOf(key) is { } owner && RightsOf(owner).FirstOrDefault(right => right.Writer == key) is { } held) SnapshotRights(owner, held);
        Put($"owner/{key}", user?.ToString());
    }

    /// <summary>Returns the name of the collection that an object holds, or null if none is recorded.</summary>
    public string? NameOf(ContentHash objectId) => Get($"collection/{objectId}");

    public void SetName(ContentHash objectId, string name) => Put($"collection/{objectId}", name);

    public void DeleteName(ContentHash objectId) => Put($"collection/{objectId}", null);

    /// <summary>Deletes the records about a dropped object.</summary>
    public void DeleteRecordsOf(ContentHash objectId)
    {
        foreach (string kind in (string[])["author", "check", "collection", "copied", "missing", "readable"])
        {
            foreach (var (key, _) in journal.Settings($"{StoreKeys.Login}{kind}/{objectId}")) journal.PutSetting(key, null);
        }
    }

    /// <summary>Returns the id of the user who wrote to an object with a key, or null if it is unknown. The record outlasts the key's permission.</summary>
    public string? UserIdOf(ContentHash objectId, KeyId writer) => Get($"author/{objectId}/{writer}");

    public void SetUserId(ContentHash objectId, KeyId writer, string userId) => Put($"author/{objectId}/{writer}", userId);

    /// <summary>Returns all keys with which a user may write to an object, or could do so earlier.</summary>
    public IEnumerable<KeyId> WritersOf(ContentHash objectId, string userId) =>
        ReadAll($"author/{objectId}/").Where(found => found.Text == userId).Select(found => KeyId.Parse(found.Name));

    /// <summary>Returns the files that had not arrived when an object replaced a forgotten history, each with the user who may still upload it.</summary>
    public IEnumerable<(ContentHash File, ContentHash User)> MissingFilesOf(ContentHash objectId) =>
        ReadAll($"missing/{objectId}/").Select(found => (ContentHash.Parse(found.Name), ContentHash.Parse(found.Text)));

    public void SetMissingFile(ContentHash objectId, ContentHash file, ContentHash user) => Put($"missing/{objectId}/{file}", $"{user}");

    public void DeleteNameAndAuthor(DeviceRight right)
    {
        DeleteName(right.Object);
        if (right.Writer is { } writer) Put($"author/{right.Object}/{writer}", null);
    }

    /// <summary>Returns the rights of all devices of a user in one collection, or in all collections if the name is null.</summary>
    public IReadOnlyList<DeviceRight> RightsOf(ContentHash user, string? name = null) =>
        [.. ReadByCollection($"right/{user}/", name).Select(found => ReadRight(found.Key, found.Name, found.Text))];

    public void Put(ContentHash user, DeviceRight right)
    {
        var (key, text) = (KeyOfRight(user, right.Name, right.Device), WriteRight(right));
        bool isChange = Get(key) is { } old ? old != text : RightsOf(user, right.Name).All(other => other.Object != right.Object);
        if (isChange) SnapshotRights(user, right);
        Put(key, text);
    }

    public void Delete(ContentHash user, DeviceRight right)
    {
        SnapshotRights(user, right);
        Put(KeyOfRight(user, right.Name, right.Device), null);
    }

    public void MarkClosed(LoginDevice device, string name, DateTimeOffset now)
    {
        string key = KeyOfRight(device.User, name, device.Key);
        if (Get(key) is { } text) ReplaceIfUnchanged(key, text, WriteRight(ReadRight(device.Key, name, text) with { ClosedAt = now }));
    }

    /// <summary>Points all users' rights in a collection to the object that has replaced its former one.</summary>
    public void MoveRights(string name, ContentHash oldId, ContentHash newId)
    {
        foreach (var (key, text) in ReadOfAllUsers("right/", name).Where(found => found.Text.StartsWith($"{oldId}", StringComparison.Ordinal)))
            ReplaceIfUnchanged(key, text, $"{newId}{text[ContentHash.TextLength..]}");
    }

    /// <summary>Deletes all users' rights in the objects of a deleted collection, and their replay permits.</summary>
    public void DeleteRights(string name, IReadOnlyCollection<ContentHash> ids)
    {
        foreach (var (key, _) in ReadOfAllUsers("replay/", name)) Put(key, null);
        foreach (var (key, text) in ReadOfAllUsers("right/", name))
        {
            var id = ContentHash.Parse(text.AsSpan(0, ContentHash.TextLength));
            if (ids.Contains(id) || !journal.Contains(id, id)) Put(key, null);
        }
    }

    /// <summary>
    /// Adds one to the number of collections that the server has created for a user. Returns false, and counts nothing, if the user has reached the limit.
    /// </summary>
    public bool TryCountCreated(ContentHash user, int limit)
    {
        int count = (int)(ParseNumber(Get($"created/{user}")) ?? 0);
        if (count < limit) Put($"created/{user}", $"{count + 1}");
        return count < limit;
    }

    /// <summary>Returns the time of the user's last revocation, or null if there was none. Logins that began before that time are invalid.</summary>
    public DateTimeOffset? RevokedAt(ContentHash user) => ParseTime(Get($"revoked/{user}"));

    public void Revoke(ContentHash user, DateTimeOffset at) => Put($"revoked/{user}", $"{at.UtcTicks}");

    /// <summary>
    /// Returns true if a file's reference was copied into the object <paramref name="to"/>, and the server has approved that copy.
    /// The readers of that object may then download the file.
    /// </summary>
    public bool IsCopied(ContentHash file, ContentHash to) => Get($"copied/{to}/{file}") is not null;

    public void SetCopied(ContentHash file, ContentHash to) => Put($"copied/{to}/{file}", "");

    // Saves the user's current rights before `right` changes.
    // The saved rights later show whether the user was allowed to copy a file reference.
    // Nothing is saved if the collection of `right` has no attached files.
    private void SnapshotRights(ContentHash user, DeviceRight right)
    {
        if (ReferenceMarkers.Has(journal, right.Object)) new RightsHistory(journal).Snapshot(RightsOf(user));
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

    private static LoginDevice ReadDevice(ContentHash user, string key, string text)
    {
        string[] parts = text.Split(' ');
        using var claims = new BinaryReader(new MemoryStream(Convert.FromBase64String(parts[2])));
        return new(user, KeyId.Parse(key), new(claims), ParseTime(parts[0]), ParseTime(parts[1])!.Value);
    }

    private static string KeyOfRight(ContentHash user, string name, KeyId device) => $"right/{user}/{name}\t{device}";

    private static string WriteRight(DeviceRight right) => $"{right.Object} {right.Writer}" + $" {right.FormerWriter} {right.ClosedAt?.UtcTicks}".TrimEnd();

    // Moves and deletions change rights without the users' locks, so a right that has just changed must not be overwritten.
    private void ReplaceIfUnchanged(string key, string expected, string text)
    {
        if (journal is IRecoveryPhraseStore atomic)
            atomic.TryReplaceSetting(StoreKeys.Login + key, Encoding.UTF8.GetBytes(expected), Encoding.UTF8.GetBytes(text));
        else if (Get(key) == expected) Put(key, text);
    }

    private static DeviceRight ReadRight(KeyId device, string name, string text)
    {
        string[] ids = text.Split(' ');
        return new(device, name, ContentHash.Parse(ids[0]), KeyId.TryParse(ids[1], out var writer) ? writer : null)
        {
            FormerWriter = ids is [_, _, { Length: > 0 } former, ..] ? KeyId.Parse(former) : null,
            ClosedAt = ParseTime(ids.ElementAtOrDefault(3)),
        };
    }

    // Reads the records of one collection. Their keys begin with the user, so this visits the records of all collections.
    private IEnumerable<(string Key, string Text)> ReadOfAllUsers(string prefix, string name)
    {
        string filter = $"/{name}\t";
        return ReadAll(prefix).Where(found => found.Name.AsSpan(ContentHash.TextLength).StartsWith(filter)).Select(found => (prefix + found.Name, found.Text));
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

    private string? Get(string key) => journal.TryGetSetting(StoreKeys.Login + key, out var value) ? Encoding.UTF8.GetString(value.Span) : null;

    private IEnumerable<(string Name, string Text)> ReadAll(string prefix) => journal.Settings(StoreKeys.Login + prefix)
        .Select(found => (found.Key[(StoreKeys.Login.Length + prefix.Length)..], Encoding.UTF8.GetString(found.Value.Span)));

    private void Put(string key, string? text)
    {
        if (Get(key) == text) return;   // Skip an unchanged value, because each write waits for the disk.
        if (text is null) journal.PutSetting(StoreKeys.Login + key, null);
        else journal.PutSetting(StoreKeys.Login + key, Encoding.UTF8.GetBytes(text));
    }
}
