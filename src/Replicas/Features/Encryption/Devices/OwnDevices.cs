using Hhs.Actors.Node;
using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>Management of a user's devices: listing them, naming them, and adding this device with a recovery phrase.</summary>
/// <param name="host">The node or browser tab.</param>
/// <param name="home">The user's home object on that host.</param>
internal sealed class OwnDevices(IPersonHost host, PersonHome home)
{
    private readonly DeviceUser _own = new(host.Journal, host.Identity);

    /// <summary>Receives the progress of each fetch.</summary>
    public Action<HomeFetch.ObjectFetchProgress>? OnProgress { get; init; }

    /// <summary>Whether the home object was found, either locally or at a peer.</summary>
    public bool HasFoundHome { get; private set; }

    /// <summary>Returns the user's devices, with this device first. The list is empty if this device has no user identity yet.</summary>
    public async Task<IReadOnlyList<OwnDevice>> ListAsync()
    {
        if (_own.Known is not var (card, _)) return [];
        var own = card.Device.KeyId;
        var record = await home.ReadAsync().ConfigureAwait(false);
        var keys = record.Devices.All.Where(key => key != own).OrderBy(record.Devices.IsRemoved).Prepend(own);
        return keys.Select(Describe).ToArray();

        OwnDevice Describe(KeyId key) => new(key, record.Names.Of(key), key == own, record.Devices.IsRemoved(key)) { LastUse = DeviceUse.Of(record, key) };
    }

    /// <summary>Gives one of the user's devices a name, which syncs to all of them. Returns the device's member key.</summary>
    /// <exception cref="HhsException">The key is not one of the user's devices, or the name is invalid or taken.</exception>
    public async Task<KeyId> NameAsync(KeyId device, string name)
    {
        _own.GetOrCreate();
        var keys = SameDevice.KeysOf(await home.ReadAsync().ConfigureAwait(false), device);
        var found = (await ListAsync().ConfigureAwait(false)).FirstOrDefault(one => keys.Contains(one.Key))
            ?? throw new HhsException(new(RejectCode.InvalidOperation, $"{device} is none of your devices: {MessageHints.ListDevices}"));
        await HomeNames.SetAsync(home, HomeNames.Device, found.Key, name).ConfigureAwait(false);
        return found.Key;
    }

    /// <summary>
    /// Makes this device one of the devices of the user with the recovery phrase <paramref name="words"/>, and fetches all of that user's private objects.
    /// </summary>
    /// <returns>Each object, with null if this device is now a member of it, and otherwise with the reason why not.</returns>
    /// <exception cref="HhsException">The device belongs to another user, whose recovery phrase would be lost.</exception>
    public async IAsyncEnumerable<(HomeObject Object, Reject? WhyNot)> AddAsync(SecretKey words)
    {
        var earlier = await home.ReadAsync().ConfigureAwait(false);
        var unusedObjects = new UnusedObjects(host, home);
        var existing = new LocalNames(host.Journal).All.Select(name => name.Id).ToHashSet();
        var unused = await unusedObjects.FindAsync(earlier).ConfigureAwait(false);
        await RequireNoLossAsync(words, earlier).ConfigureAwait(false);
        var record = await SwitchUserAsync(words, host.PeerTimeout).ConfigureAwait(false);
        var fetch = new HomeFetch(host, home) { OnProgress = OnProgress };
        foreach (var missing in await fetch.FetchAsync(record.Objects.Where(one => one.IsTrusted)).ConfigureAwait(false))
            yield return (missing, HomeFetch.NoPeerHasIt);
        foreach (var untrusted in record.Objects.Where(one => !one.IsTrusted && !fetch.IsStored(one.Id)))
            yield return (untrusted, UntrustedRejection(untrusted.Id));
        // A copy that was already here can be outdated, or still downloading. It may then lack the user's membership, or the newest keys.
        await fetch.CatchUpAsync(record.Objects.Select(one => one.Id).Where(fetch.IsStored)).ConfigureAwait(false);
        var person = new MemberSecret(words);
        // The app can open a name for the first time while the objects are fetched, which creates an empty object, too.
        var created = (await unusedObjects.FindAsync(record).ConfigureAwait(false)).Where(one => !existing.Contains(one.Handle.Id));
        foreach (var one in unused.UnionBy(created, one => one.Handle.Id))
            await unusedObjects.ReplaceAsync(one, record, words.KeyId, id => JoinAsync(id, person)).ConfigureAwait(false);
        await fetch.NameAllAsync(record).ConfigureAwait(false);
        var objects = home.Objects;
        foreach (var id in objects)
        {
            yield return (fetch.WithLocalName(id), await JoinWithPaperAsync(id, person).ConfigureAwait(false));
            // The lost devices may not have followed an upgrade, so that home lacks the group. Only now is the phrase at hand.
            if (await FindUpgradeAsync(id).ConfigureAwait(false) is not { } group || objects.Contains(group)) continue;
            var named = fetch.WithLocalName(id) with { Id = group };
            bool isMissing = await fetch.FetchAsync([named]).ConfigureAwait(false) is [_];
            yield return (named, isMissing ? HomeFetch.NoPeerHasIt : await JoinAsync(group, person).ConfigureAwait(false));
        }
        await home.UpdateAsync().ConfigureAwait(false);
    }

    // Throws if switching to the recovery phrase `words` would lose objects. The switch destroys the old recovery phrase on this device.
    // If the user has not written that phrase down, its objects could never be recovered.
    private async Task RequireNoLossAsync(SecretKey words, HomeRecord record)
    {
        if (_own.Secret is not { PublicKey: var before }) return;
        if (before.Equals(words.PublicKey)) return;
        if (!PrivateObjects.AreOwnedBy(before, host.Journal) && !await OwnsGroupAsync(before.KeyId).ConfigureAwait(false)) return;
        if (!await new UnusedObjects(host, home).IsAnyInUseAsync(record).ConfigureAwait(false)) return;
        throw HhsException.Invalid(
            $"this device has private objects whose recovery phrase has not been written down, and they would be lost: {MessageHints.WriteDownPhrase}");
    }

    private async Task<bool> OwnsGroupAsync(KeyId person)
    {
        foreach (var id in home.Objects.Where(IsGroup))
        {
            var people = await (await host.FollowAsync(id).ConfigureAwait(false)).AllPeopleAsync(default).ConfigureAwait(false);
            if (people.Member(person.ToString()) is { Right: Right.Own }) return true;
        }
        return false;
    }

    private async Task<ContentHash?> FindUpgradeAsync(ContentHash id)
    {
        var status = await (await host.FollowAsync(id).ConfigureAwait(false)).StatusAsync().ConfigureAwait(false);
        return status is { TypeId: GroupSpace.Id, Moves: [var only] } ? only.To : null;
    }

    private bool IsGroup(ContentHash id) => StoredGroups.IsGroup(host.Journal, id);

    /// <summary>
    /// Assigns this device to the user of a recovery phrase, and adds it to the home object.
    /// Returns the home object's contents, which are empty if it was not found.
    /// </summary>
    /// <param name="words">The key of the recovery phrase.</param>
    /// <param name="timeout">How long to wait for peers to deliver the home object.</param>
    public async Task<HomeRecord> SwitchUserAsync(SecretKey words, TimeSpan timeout)
    {
        string? name = (await ListAsync().ConfigureAwait(false)) is [var own, ..] ? own.Name : null;
        // A private object permanently ties each device key to the first user who added it.
        // So a device that has private objects needs a new key when it switches to another user.
        bool belongsToOtherUser = _own.Known is var (card, _) && !card.Person.Equals(words.PublicKey) && PrivateObjects.WithGroupsIn(host.Journal).Count > 0;
        bool isNew = await home.SwitchUserAsync(words, belongsToOtherUser, name).ConfigureAwait(false);
        if (await home.FindAsync(timeout, isNew).ConfigureAwait(false) is { } found)
        {
            HasFoundHome = true;
            var devices = new HomeDevices(await PrivateLog.ReadAsync(found).ConfigureAwait(false));
            // If this device was revoked earlier, give it a new key. The revoked key is never used again, because a thief may have a copy of it.
            if (devices.IsRemoved(_own.Known!.Value.Card.Device.KeyId)) await home.SwitchUserAsync(words, withNewKey: true, name).ConfigureAwait(false);
            await JoinAsync(found.Id, new(words)).ConfigureAwait(false);
        }
        return await home.ReadAsync().ConfigureAwait(false);
    }

    /// <summary>
    /// Adds this device to an object, signed with the user's own key. Returns the reason why the device is still not a member, or null on success.
    /// </summary>
    public async Task<Reject?> JoinAsync(ContentHash id, MemberSecret person)
    {
        var handle = await new OwnGroups(host, home).OpenAsync(id, person).ConfigureAwait(false);
        var card = _own.Known!.Value.Card;
        if ((await handle.MembersAsync().ConfigureAwait(false)).FirstOrDefault(one => one.Person == person.Signing.KeyId) is not { } member) return NotAMember;
        if (IsGroup(id)) return await new OwnGroups(host, home).JoinAsync(handle, card, person).ConfigureAwait(false);
        Reject? refusal = null;
        if (!member.Devices.Contains(card.Device.KeyId))
            refusal = await TryApplyAsync(handle, new MemberMessages.Decide(new AccessChange.AddDevice(card)) { By = person }).ConfigureAwait(false);
        // Give this device the object's encryption keys, which the recovery phrase can decrypt. An owner decrypts them with the user key.
        // Other members need their "paper" device, a virtual device derived from the phrase.
        // Do this even if this device is already a member, because it may lack keys that a lost device created.
        var holder = member.Right == MemberRight.Own ? person : PaperDevice.Of(person);
        await TryApplyAsync(handle, new MemberMessages.Decide() { By = holder }).ConfigureAwait(false);
        var keys = new MemberKeys(host.Journal, host.Identity).Ids;
        return (await handle.MembersAsync().ConfigureAwait(false)).Any(one => one.Devices.Intersect(keys).Any()) ? null : refusal ?? NotAMember;
    }

    // Joins an object, and adds the paper device of a person who is not an owner. The next recovery then needs no other member.
    private async Task<Reject?> JoinWithPaperAsync(ContentHash id, MemberSecret person)
    {
        if (await JoinAsync(id, person).ConfigureAwait(false) is { } why) return why;
        if (IsGroup(id)) return null;   // There the phrase itself is a reader.
        var handle = await host.FollowAsync(id).ConfigureAwait(false);
        if ((await handle.AllPeopleAsync(default).ConfigureAwait(false)).Member(person.Id) is not { Right: < Right.Own }) return null;
        var add = new MemberMessages.Decide(new AccessChange.AddDevice(Card.Create(person, PaperDevice.Of(person)))) { By = person };
        bool isAdded = await TryApplyAsync(handle, add).ConfigureAwait(false) is null;
        if (isAdded) await TryApplyAsync(handle, new MemberMessages.Decide()).ConfigureAwait(false);   // This hands out the keys.
        return null;
    }

    /// <summary>Writes a membership change. Returns the rejection if the object's rules refuse the change, or null on success.</summary>
    public static async Task<Reject?> TryApplyAsync(ObjectHandle obj, IObjectCommand change)
    {
        try
        {
            await obj.ApplyAsync(change).ConfigureAwait(false);
            return null;
        }
        catch (HhsException refused) when (IsFinal(refused.Why))
        {
            return refused.Why;
        }
    }

    /// <summary>Returns whether a rejection comes from an object's rules, so that a retry would not help.</summary>
    public static bool IsFinal(Reject why) => why.Code is RejectCode.InvalidOperation or RejectCode.Unsupported || AccessErrors.IsUnreadable(why);

    /// <summary>Parses a recovery phrase, and returns its key.</summary>
    /// <exception cref="HhsException">A word is mistyped.</exception>
    public static SecretKey ParsePhrase(string words)
    {
        ArgumentNullException.ThrowIfNull(words);
        return RecoveryPhraseWords.TryRead(words, out var person, out var why) ? person : throw new HhsException(why);
    }

    /// <summary>Enumerates the results, and returns the ids of the objects for which the operation succeeded.</summary>
    public static async Task<IReadOnlyList<ContentHash>> SucceededIdsAsync(
        IAsyncEnumerable<(HomeObject Object, Reject? WhyNot)> results, CancellationToken cancel = default)
    {
        var done = new List<ContentHash>();
        await foreach (var (one, why) in results.WithCancellation(cancel).ConfigureAwait(false))
        {
            if (why is null) done.Add(one.Id);
            cancel.ThrowIfCancellationRequested();
        }
        return done;
    }

    /// <summary>
    /// Returns the error for an untrusted object, which is not fetched automatically.
    /// An object is untrusted if only a revoked device lists it as the user's, because that device may have been stolen.
    /// </summary>
    public static Reject UntrustedRejection(ContentHash id) =>
        new(RejectCode.Declined, $"only a removed device has listed it as yours. {MessageHints.JoinById} {id}");

    private static readonly Reject NotAMember = new(RejectCode.InvalidOperation,
        $"this recovery phrase is not a member of the object. {MessageHints.AddCard}");
}
