using Hhs.Actors.Node;

namespace Hhs.Replicas;

/// <summary>
/// Revokes a lost device in all private objects of a user. Afterwards it reads each object's members, to verify that the device has no access any more.
/// </summary>
/// <param name="host">The node or browser tab.</param>
/// <param name="home">The user's home object on that host.</param>
/// <param name="phraseKey">The key of the user's recovery phrase.</param>
internal sealed class DeviceRemoval(IPersonHost host, PersonHome home, SecretKey phraseKey)
{
    private readonly MemberSecret _person = new(phraseKey);
    private readonly HomeFetch _fetch = home.Fetch;

    /// <summary>Receives warnings about the consequences of the removal. With null, they go to the app.</summary>
    public Action<string>? Warn { get; init; }

    /// <summary>Revokes a device in the local objects. The user's other devices then copy the revocation into the objects that they have.</summary>
    /// <param name="device">A member key of the device, or its node key.</param>
    /// <param name="cancel">Cancels the operation before anything is revoked.</param>
    /// <exception cref="HhsException">The key is not a device of this user. The message says whose key it is.</exception>
    public async Task<RemovalResult> RunAsync(KeyId device, CancellationToken cancel = default)
    {
        // Sync first. The revocation invalidates every change by the revoked device that this device has not received yet.
        await _fetch.CatchUpAsync().ConfigureAwait(false);
        var homeId = HomeFirstEntries.Create(_person).Hash;
        if (home.Id == homeId) await TryUpdateHomeAsync().ConfigureAwait(false);
        var record = await home.ReadAsync(homeId).ConfigureAwait(false);
        var history = await home.ReadHistoryAsync(homeId).ConfigureAwait(false);
        var keys = SameDevice.KeysOf(history, device);
        HomeObject[] listed = [.. record.Objects.UnionBy(NotDeletedByOthers(history, keys), one => one.Id)];
        var revokedKeys = await RequireOwnKeysAsync(keys, device, record).ConfigureAwait(false);
        cancel.ThrowIfCancellationRequested();

        // The local objects come first, because a thief can delay the fetch by listing objects that nobody has.
        var local = home.Objects;
        var objects = await RemoveFromAllAsync(local, keys, revokedKeys).ConfigureAwait(false);
        if (_fetch.IsStored(homeId)) await RevokeAsync(await host.FollowAsync(homeId).ConfigureAwait(false), revokedKeys).ConfigureAwait(false);
        // The missing objects cannot be left to the user's other devices, because they may not have those objects either.
        await _fetch.FetchAsync(listed.Where(_fetch.ShouldFetch)).ConfigureAwait(false);
        objects.AddRange(await RemoveFromAllAsync(home.Objects.Except(local), keys, revokedKeys).ConfigureAwait(false));

        await NameObjectsAsync(record, await home.ReadAsync(homeId).ConfigureAwait(false)).ConfigureAwait(false);
        objects = objects.ConvertAll(one => one with { Object = _fetch.WithLocalName(one.Object.Id) });
        HomeField[] written = [.. record.Fields.Where(field => keys.Contains(field.Device))];
        return new(objects, [.. listed.Where(one => !_fetch.IsStored(one.Id))], written);
    }

    /// <summary>Revokes a device as <see cref="RunAsync"/> does, and returns the ids of the objects that the device can no longer read.</summary>
    /// <exception cref="HhsException">The key is not a device of this user, or the device can still read an object afterwards.</exception>
    public async Task<IReadOnlyList<ContentHash>> RunOrThrowAsync(KeyId device, CancellationToken cancel = default)
    {
        var objects = (await RunAsync(device, cancel).ConfigureAwait(false)).Objects;
        await WarnOfObjectsFromAsync(device).ConfigureAwait(false);
        string[] left = [.. objects.Where(one => one.FailureReason is not null).Select(one =>
            $"{one.Object.Name ?? one.Object.Id.ToString()}: {one.FailureReason}")];
        if (left.Length > 0) throw HhsException.Invalid($"the device is not removed from {string.Join("; ", left)}. It is removed from your other objects");
        return objects.Select(one => one.Object.Id).ToArray();
    }

    // A thief can remove objects from the list, to keep them from the revocation. So only the removals of the user's other devices count.
    private static IEnumerable<HomeObject> NotDeletedByOthers(HomeRecord history, IReadOnlySet<KeyId> lostKeys)
    {
        var byOthers = history.Removals.Where(removal => history.Devices.HasCard(removal.Device) && !lostKeys.Contains(removal.Device));
        var remaining = history.Fields.ExceptBy(byOthers.Select(removal => removal.Field), field => field.Name);
        return history.Objects.IntersectBy(remaining.Select(field => field.Object), one => one.Id);
    }

    private async Task TryUpdateHomeAsync()
    {
        try
        {
            await home.UpdateAsync().ConfigureAwait(false);
        }
        catch (HhsException refused) when (OwnDevices.IsFinal(refused.Why))
        {
            // A thief can make the home object read-only, which must not prevent the revocation.
        }
    }

    private async Task NameObjectsAsync(HomeRecord before, HomeRecord after)
    {
        await _fetch.NameAllAsync(after).ConfigureAwait(false);
        var confirmed = after.Objects.Where(one => one is { IsTrusted: true, Name: not null }).Select(one => one.Id);
        await _fetch.NameSuspectsAsync(before.Objects.ExceptBy(confirmed, one => one.Id), IsUnsharedAsync).ConfigureAwait(false);
    }

    private async Task<bool> IsUnsharedAsync(ObjectHandle obj)
    {
        if (await obj.MembersAsync().ConfigureAwait(false) is not [var owner] || owner.Person != phraseKey.KeyId) return false;
        return (await obj.AllInvitationsAsync(CancellationToken.None).ConfigureAwait(false)).Links.Length == 0;
    }

    // Returns those keys of a device that belong to this user. Throws if there are none.
    private async Task<IReadOnlyList<KeyId>> RequireOwnKeysAsync(IReadOnlySet<KeyId> keys, KeyId given, HomeRecord record)
    {
        if (given == phraseKey.KeyId || given == PaperDevice.Of(_person).Signing.KeyId)
            throw HhsException.Invalid($"{given} is your recovery phrase, not a device. If somebody has seen the phrase, {MessageHints.MoveToNewPhrase}");
        var own = keys.Intersect(record.Devices.All).ToHashSet();
        string? others = null;
        bool isKnown = record != HomeRecord.Empty;
        foreach (var id in home.Objects)
        {
            foreach (var member in await (await host.FollowAsync(id).ConfigureAwait(false)).MembersAsync().ConfigureAwait(false))
            {
                isKnown |= member.Person == phraseKey.KeyId;
                if (member.Person == phraseKey.KeyId) own.UnionWith(member.Devices.Intersect(keys));
                else if (member.Person == given || member.Devices.Contains(given)) others ??= DescribeKeyOwner(given, member, id, record);
            }
        }
        if (own.Count > 0) return own.ToArray();
        if (!isKnown) throw HhsException.Invalid("nothing on this device belongs to this recovery phrase, so nothing was removed");
        throw HhsException.Invalid(others ?? $"{given} is none of your devices known here, so nothing was removed: {MessageHints.ListDevices}");
    }

    private string DescribeKeyOwner(KeyId key, ObjectMember member, ContentHash id, HomeRecord record)
    {
        string name = _fetch.WithLocalName(id).Name ?? id.ToString();
        if (record.ValueOf(PhraseChange.Former, member.Person.ToString()) is not null) return $"{key} is not removed: {EarlierPhraseMessage}";
        if (member.Right == MemberRight.Own) return $"{key} belongs to the owner of {name}, whose recovery phrase is another one, so nothing was removed";
        string what = member.Person == key ? "a person" : $"a device of {record.Names.DisplayName(member.Person)}";
        return $"{key} is {what} in {name}, not a device of this recovery phrase. {MessageHints.RemoveUser} {member.Person}";
    }

    private async Task<List<ObjectRemoval>> RemoveFromAllAsync(IEnumerable<ContentHash> ids, IReadOnlySet<KeyId> keys, IReadOnlyList<KeyId> revokedKeys)
    {
        var objects = new List<ObjectRemoval>();
        foreach (var id in ids)
        {
            if (await RemoveFromAsync(id, keys, revokedKeys).ConfigureAwait(false) is { } done) objects.Add(done);
        }
        return objects;
    }

    // Revokes the device in one object. Returns null if neither the user nor the device is a member of that object.
    private async Task<ObjectRemoval?> RemoveFromAsync(ContentHash id, IReadOnlySet<KeyId> keys, IReadOnlyList<KeyId> revokedKeys)
    {
        var obj = await new OwnGroups(host, home).OpenAsync(id, _person).ConfigureAwait(false);
        var members = await obj.MembersAsync().ConfigureAwait(false);
        if (StoredGroups.IsGroup(host.Journal, id)) return await RemoveFromGroupAsync(obj, members, keys, revokedKeys).ConfigureAwait(false);
        // Check whether the lost device is a member, but skip home objects.
        // The lost device may once have belonged to another user.
        // If this node is a relay, it may store that user's home object, which must be left alone.
        bool isMember = members.Any(one => one.Devices.Any(keys.Contains)) && !PrivateObjects.IsHome(host.Journal, id);
        if (!members.Any(one => one.Person == phraseKey.KeyId))
        {
            foreach (var strike in revokedKeys.Select(key => DeviceRevocation.Create(_person, key.ToString())))
                await OwnDevices.TryApplyAsync(obj, new FormerMemberRevocation(strike.Map) { By = _person }).ConfigureAwait(false);
            if (!isMember) return null;
        }
        var links = await obj.LinksAsync().ConfigureAwait(false);
        bool isSynced = await UnseenGuests.IsSyncedAsync(obj).ConfigureAwait(false);
        // If the device joined by invitation before it became one of this user's devices, the object lists it as a separate user. Remove that user too.
        foreach (var guest in members.Where(one => one.Person != phraseKey.KeyId && one.Devices.Count > 0 && one.Devices.All(keys.Contains)))
            await OwnDevices.TryApplyAsync(obj, new LinkMessages.SendAway(guest.Person.ToString()) { IsUnsynced = !isSynced }).ConfigureAwait(false);
        await RevokeAsync(obj, revokedKeys, mayLackJoins: !isSynced).ConfigureAwait(false);

        var open = await obj.LinksAsync().ConfigureAwait(false);
        var remainingMember = (await obj.MembersAsync().ConfigureAwait(false)).FirstOrDefault(one => one.Devices.Any(keys.Contains));
        ObjectLink[] closed = [.. links.ExceptBy(open.Select(link => link.Link), link => link.Link)];
        return new(_fetch.WithLocalName(id), ReasonStillReadable(remainingMember), closed, open);
    }

    private async Task<ObjectRemoval?> RemoveFromGroupAsync(
        ObjectHandle group, IReadOnlyList<ObjectMember> members, IReadOnlySet<KeyId> keys, IReadOnlyList<KeyId> revokedKeys)
    {
        bool isMember = members.Any(one => one.Person == phraseKey.KeyId);
        var other = members.FirstOrDefault(one => one.Person != phraseKey.KeyId && one.Devices.Any(keys.Contains));
        if (!isMember && other is null) return null;
        var links = await group.LinksAsync().ConfigureAwait(false);
        string? why = isMember ? await new OwnGroups(host, home).RevokeAsync(group, _person, revokedKeys).ConfigureAwait(false) : null;
        var open = await group.LinksAsync().ConfigureAwait(false);
        ObjectLink[] closed = [.. links.ExceptBy(open.Select(link => link.Link), link => link.Link)];
        return new(_fetch.WithLocalName(group.Id), why ?? ReasonStillReadable(other), closed, open);
    }

    private async Task RevokeAsync(ObjectHandle obj, IReadOnlyList<KeyId> revokedKeys, bool mayLackJoins = false)
    {
        bool isComplete = true;
        foreach (var key in revokedKeys) isComplete &= await PhraseRevocation.WriteAsync(obj, _person, key).ConfigureAwait(false);
        if (!isComplete) WarnAbout(obj, "still accepts the device's back-dated changes: add or remove the members who are shut out, and repeat this");
        // The revoked device knows the invitations that it has created or used.
        if (mayLackJoins) await OwnDevices.TryApplyAsync(obj, new LinkMessages.EndSpentLinks()).ConfigureAwait(false);
        var scope = mayLackJoins ? UpkeepScope.Keys : UpkeepScope.KeysAndClosings;
        await OwnDevices.TryApplyAsync(obj, new LinkMessages.Tend { Scope = scope }).ConfigureAwait(false);
    }

    // A thief's object looks like one that the user shared or joined on the device before the theft. So only the user can decide.
    private async Task WarnOfObjectsFromAsync(KeyId device)
    {
        var history = await home.ReadHistoryAsync(home.Id).ConfigureAwait(false);
        var keys = SameDevice.KeysOf(history, device);
        foreach (var id in home.Objects.Where(id => history.IsIntroducedBy(id, field => keys.Contains(field.Device))))
        {
            var obj = await host.FollowAsync(id).ConfigureAwait(false);
            if (await IsUnsharedAsync(obj).ConfigureAwait(false)) continue;
            WarnAbout(obj, "was created or joined on the removed device, which is normal if you did that yourself. "
                + "A thief could also have shared it from there, so check its members before you write to it");
        }
    }

    private void WarnAbout(ObjectHandle obj, string text) =>
        (Warn ?? obj.Host.Runtime.Warn)($"'{_fetch.WithLocalName(obj.Id).Name ?? obj.Id.ToString()}' {text}");

    private static string? ReasonStillReadable(ObjectMember? member) => member switch
    {
        null => null,
        { Right: MemberRight.Own } => EarlierPhraseMessage,
        _ => $"it is a device of the member {member.Person} there. A manager has to remove that member",
    };

    private const string EarlierPhraseMessage = $"it belongs to an earlier recovery phrase. Repeat this with that phrase, or {MessageHints.MoveToNewPhrase}";

    /// <summary>Result of revoking a device.</summary>
    /// <param name="Objects">The result for each local object.</param>
    /// <param name="Elsewhere">The user's objects that are not on this device. The devices that have them apply the revocation.</param>
    /// <param name="Written">
    /// The fields that the revoked device wrote in the home object.
    /// A thief may have set names or added objects there.
    /// </param>
    public sealed record RemovalResult(IReadOnlyList<ObjectRemoval> Objects, IReadOnlyList<HomeObject> Elsewhere, IReadOnlyList<HomeField> Written);

    /// <summary>Result of revoking a device in one object.</summary>
    /// <param name="Object">The object.</param>
    /// <param name="FailureReason">The reason why the device can still read the object, or null if it cannot.</param>
    /// <param name="Closed">The invitations that were closed.</param>
    /// <param name="Open">The invitations that are still open.</param>
    public sealed record ObjectRemoval(HomeObject Object, string? FailureReason, IReadOnlyList<ObjectLink> Closed, IReadOnlyList<ObjectLink> Open);
}
