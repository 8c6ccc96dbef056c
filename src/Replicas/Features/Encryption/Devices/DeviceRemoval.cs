using Hhs.Actors.Objects;
using Hhs.Actors.Private;
using Hhs.Model.Identity;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Node;

/// <summary>Removal of a lost device from all private objects of a person. Each result is read from the object afterwards.</summary>
/// <param name="host">The node or tab.</param>
/// <param name="home">The home there.</param>
/// <param name="words">The person's recovery phrase.</param>
internal sealed class DeviceRemoval(IPersonHost host, PersonHome home, SecretKey words)
{
    private readonly MemberSecret _person = new(words);
    private readonly HomeFetch _fetch = home.Fetch;

    /// <summary>Removes the device with a key. The person's other devices bring that into the objects that they have.</summary>
    /// <param name="device">A member key of the device, or its node's key.</param>
    /// <param name="cancel">Ends it before anything is removed.</param>
    /// <exception cref="HhsException">The key is no device of this person: the message says whose it is.</exception>
    public async Task<Removed> RunAsync(KeyId device, CancellationToken cancel = default)
    {
        // Its texts count no more unless this device has heard of them by then.
        await _fetch.CatchUpAsync().ConfigureAwait(false);
        var homeId = HomeBeginning.Create(_person).Hash;
        if (home.Id == homeId) await home.CompleteAsync().ConfigureAwait(false);
        var record = _fetch.IsHere(homeId) ? await HomeRecord.ReadAsync(await host.FollowAsync(homeId).ConfigureAwait(false)).ConfigureAwait(false)
            : HomeRecord.Empty;
        var keys = SameDevice.KeysOf(record, device);
        var struck = await OwnOfAsync(keys, device, record).ConfigureAwait(false);
        // The lost device may be the only one that has an object.
        await _fetch.FetchAsync(record.Objects.Where(_fetch.IsWanted)).ConfigureAwait(false);
        await _fetch.NameAllAsync(record).ConfigureAwait(false);
        cancel.ThrowIfCancellationRequested();

        if (_fetch.IsHere(homeId)) await StrikeAsync(await host.FollowAsync(homeId).ConfigureAwait(false), struck).ConfigureAwait(false);
        var objects = new List<InObject>();
        foreach (var id in home.Objects)
        {
            if (await RemoveFromAsync(id, keys, struck).ConfigureAwait(false) is { } done) objects.Add(done);
        }
        HomeField[] written = [.. record.Fields.Where(field => keys.Contains(field.Device))];
        return new(objects, [.. record.Objects.Where(one => !_fetch.IsHere(one.Id))], written);
    }

    /// <summary>The same for an app: answers the objects that the device reads no more.</summary>
    /// <exception cref="HhsException">Also where the device still reads an object afterwards.</exception>
    public async Task<IReadOnlyList<ContentHash>> DoneAsync(KeyId device, CancellationToken cancel = default)
    {
        var objects = (await RunAsync(device, cancel).ConfigureAwait(false)).Objects;
        string[] left = [.. objects.Where(one => one.WhyNot is not null).Select(one => $"{one.Object.Name ?? one.Object.Id.ToString()}: {one.WhyNot}")];
        if (left.Length > 0) throw HhsException.Invalid($"the device is not removed from {string.Join("; ", left)}. It is removed from your other objects");
        return [.. objects.Select(one => one.Object.Id)];
    }

    // Those of a device's keys that are this person's.
    private async Task<IReadOnlyList<KeyId>> OwnOfAsync(IReadOnlySet<KeyId> keys, KeyId given, HomeRecord record)
    {
        if (given == words.KeyId || given == OwnDevices.PaperOf(_person).Signing.KeyId)
            throw HhsException.Invalid($"{given} is your recovery phrase, not a device. If somebody has seen the phrase, {Advice.MoveToNewPhrase}");
        var own = keys.Intersect(record.Devices.All).ToHashSet();
        string? others = null;
        bool isKnown = record != HomeRecord.Empty;
        foreach (var id in home.Objects)
        {
            foreach (var member in await (await host.FollowAsync(id).ConfigureAwait(false)).MembersAsync().ConfigureAwait(false))
            {
                isKnown |= member.Person == words.KeyId;
                if (member.Person == words.KeyId) own.UnionWith(member.Devices.Intersect(keys));
                else if (member.Person == given || member.Devices.Contains(given)) others ??= WhoseIs(given, member, id, record);
            }
        }
        if (own.Count > 0) return [.. own];
        if (!isKnown) throw HhsException.Invalid("nothing on this device belongs to this recovery phrase, so nothing was removed");
        throw HhsException.Invalid(others ?? $"{given} is none of your devices known here, so nothing was removed: {Advice.ListDevices}");
    }

    private string WhoseIs(KeyId key, ObjectMember member, ContentHash id, HomeRecord record)
    {
        string name = _fetch.Local(id).Name ?? id.ToString();
        if (record.ValueOf(PhraseChange.Former, member.Person.ToString()) is not null) return $"{key} is not removed: {OfEarlierPhrase}";
        if (member.Right == MemberRight.Own) return $"{key} belongs to the owner of {name}, whose recovery phrase is another one, so nothing was removed";
        string what = member.Person == key ? "a person" : $"a device of {record.Names.Shown(member.Person)}";
        return $"{key} is {what} in {name}, and no device of this recovery phrase. {Advice.RemoveUser} {member.Person}";
    }

    // Null for an object that has nothing to do with the person or the device.
    private async Task<InObject?> RemoveFromAsync(ContentHash id, IReadOnlySet<KeyId> keys, IReadOnlyList<KeyId> struck)
    {
        var obj = await host.FollowAsync(id).ConfigureAwait(false);
        var members = await obj.MembersAsync().ConfigureAwait(false);
        // A node that is a relay, too, has the home that the device had as a guest.
        bool isIn = members.Any(one => one.Devices.Any(keys.Contains)) && !PrivateObjects.IsHome(host.Journal, id);
        if (!isIn && !members.Any(one => one.Person == words.KeyId)) return null;
        var links = await obj.LinksAsync().ConfigureAwait(false);
        // A device that came by an invitation before it got the phrase is a person of its own there.
        foreach (var guest in members.Where(one => one.Person != words.KeyId && one.Devices.Count > 0 && one.Devices.All(keys.Contains)))
            await OwnDevices.TryAsync(obj, new LinkMessages.SendAway(guest.Person.ToString())).ConfigureAwait(false);
        await StrikeAsync(obj, struck).ConfigureAwait(false);
        await OwnDevices.TryAsync(obj, new LinkMessages.Tend()).ConfigureAwait(false);   // closes the invitations that the device made

        var open = await obj.LinksAsync().ConfigureAwait(false);
        var reading = (await obj.MembersAsync().ConfigureAwait(false)).FirstOrDefault(one => one.Devices.Any(keys.Contains));
        return new(_fetch.Local(id), WhyItReads(reading), [.. links.ExceptBy(open.Select(link => link.Link), link => link.Link)], open);
    }

    private async Task StrikeAsync(ObjectHandle obj, IReadOnlyList<KeyId> struck)
    {
        foreach (var key in struck)
        {
            var strikes = new MemberMessages.Decide(new Change.Strikes(DeviceRevocation.Make(_person, key.ToString()))) { By = _person };
            await OwnDevices.TryAsync(obj, strikes).ConfigureAwait(false);
        }
    }

    private static string? WhyItReads(ObjectMember? member) => member switch
    {
        null => null,
        { Right: MemberRight.Own } => OfEarlierPhrase,
        _ => $"it is a device of the member {member.Person} there. A manager has to remove that member",
    };

    private const string OfEarlierPhrase = $"it belongs to an earlier recovery phrase. Repeat this with that phrase, or {Advice.MoveToNewPhrase}";

    /// <summary>Outcome of a removal.</summary>
    /// <param name="Objects">The objects here.</param>
    /// <param name="Elsewhere">Objects that home names and that are not here: the devices that have them remove it there.</param>
    /// <param name="Written">The fields of home that the device wrote: a thief can have given names, and added objects.</param>
    public sealed record Removed(IReadOnlyList<InObject> Objects, IReadOnlyList<HomeObject> Elsewhere, IReadOnlyList<HomeField> Written);

    /// <summary>Outcome of a removal in one object.</summary>
    /// <param name="Object">The object.</param>
    /// <param name="WhyNot">Why the device still reads it; null if it does not.</param>
    /// <param name="Closed">The invitations that were closed.</param>
    /// <param name="Open">The invitations that are still open.</param>
    public sealed record InObject(HomeObject Object, string? WhyNot, IReadOnlyList<ObjectLink> Closed, IReadOnlyList<ObjectLink> Open);
}
