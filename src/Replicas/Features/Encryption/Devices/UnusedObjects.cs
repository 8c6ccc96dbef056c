using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>
/// Finds the empty private objects that an app created on a new device before the user entered a recovery phrase, and replaces them with that user's objects.
/// </summary>
/// <remarks>
/// An object is unused if this device created it and it has a name, but it has no write, initial value, invitation or other member, and no
/// other device has it.
/// An object without a name is never replaced, because the app finds the replacement by name.
/// </remarks>
/// <param name="host">The node or page.</param>
/// <param name="home">The user's list of private objects.</param>
internal sealed class UnusedObjects(IPersonHost host, PersonHome home)
{
    private readonly MemberKeys _keys = new(host.Journal, host.Identity);

    /// <summary>Returns the private objects on this device that were never written or shared.</summary>
    /// <param name="record">The current user's list of objects, which tells which objects other devices have.</param>
    /// <param name="only">The one object to examine, or null for all.</param>
    public async Task<IReadOnlyList<Unused>> FindAsync(HomeRecord record, ContentHash? only = null)
    {
        var candidates = home.Objects.Except(Elsewhere(record)).Where(id => only is null || id == only).ToHashSet();
        var names = new LocalNames(host.Journal).All.Where(name => candidates.Contains(name.Id));
        var found = new List<Unused>();
        foreach (var group in names.GroupBy(name => name.Id, name => name.Name))
        {
            if (group.Count() > 1) continue;
            var handle = await host.FollowAsync(group.Key).ConfigureAwait(false);
            if (await ReadAsync(group.Single(), handle).ConfigureAwait(false) is { } unused) found.Add(unused);
        }
        return found;
    }

    /// <summary>Returns true if the user has an object that only the present recovery phrase could recover.</summary>
    /// <param name="record">The current user's list of objects.</param>
    public async Task<bool> IsAnyInUseAsync(HomeRecord record)
    {
        var unused = (await FindAsync(record).ConfigureAwait(false)).Select(one => one.Handle.Id);
        foreach (var id in home.Objects.Concat(record.Objects.Select(one => one.Id)).Except(unused))
        {
            if (Elsewhere(record).Contains(id) || !await IsStrangerInAsync(id).ConfigureAwait(false)) return true;
        }
        return false;
    }

    /// <summary>Returns true if an invitation to a stored object was refused, and the user has never been its member.</summary>
    public async Task<bool> IsStrangerInAsync(ContentHash id)
    {
        if (!home.Fetch.IsStored(id) || !host.Journal.TryGetSetting(StoreKeys.LinkRefused + id, out _)) return false;
        var people = await (await host.FollowAsync(id).ConfigureAwait(false)).AllPeopleAsync(default).ConfigureAwait(false);
        var person = new DeviceUser(host.Journal, host.Identity).GetOrCreate().Card.Person.KeyId;
        return _keys.Ids.Append(person).All(key => people.AnyKnown(key.ToString()) is null);
    }

    /// <summary>
    /// Replaces an empty local object with the object of the same name from another of the user's devices.
    /// If no such object exists, the empty object stays, provided that the user owns it. Otherwise it is replaced by a new object that the user owns.
    /// </summary>
    /// <param name="unused">The empty object.</param>
    /// <param name="record">The list of objects (the home object) of the entered recovery phrase.</param>
    /// <param name="person">The user key id of that phrase.</param>
    /// <param name="enterAsync">Makes this device a member of an object. Returns null on success.</param>
    public async Task ReplaceAsync(Unused unused, HomeRecord record, KeyId person, Func<ContentHash, Task<Reject?>> enterAsync)
    {
        bool isOwned = unused.Owner == person;
        foreach (var candidate in record.ObjectsNamed(unused.Name).Where(one => one.Id != unused.Handle.Id && home.Fetch.IsStored(one.Id)))
        {
            // A group admits this device later if its sealer is away now.
            if (await enterAsync(candidate.Id).ConfigureAwait(false) is { Code: not RejectCode.TimedOut }) continue;
            var other = await host.FollowAsync(candidate.Id).ConfigureAwait(false);
            if (!await CanReplaceAsync(other, unused, isOwned).ConfigureAwait(false)) continue;
            await MoveAsync(unused, other).ConfigureAwait(false);
            return;
        }
        if (isOwned) return;
        if (IsGroup(unused.Handle))
        {
            await MoveAsync(unused, await new OwnGroups(host, home).FoundAgainAsync(unused.Handle).ConfigureAwait(false)).ConfigureAwait(false);
            return;
        }
        var create = Entry.Make(new DeviceUser(host.Journal, host.Identity).Seal(unused.Create), Position.Empty);
        await host.ImportAsync(create.Hash, [create]).ConfigureAwait(false);
        await MoveAsync(unused, await host.FollowAsync(create.Hash).ConfigureAwait(false)).ConfigureAwait(false);
    }

    private IEnumerable<ContentHash> Elsewhere(HomeRecord record) =>
        record.Fields.Where(field => !_keys.Has(field.Device)).Select(field => field.Object).OfType<ContentHash>();

    private bool IsGroup(ObjectHandle handle) => StoredGroups.IsGroup(host.Journal, handle.Id);

    private async Task<Unused?> ReadGroupAsync(string name, ObjectHandle group)
    {
        if (host.Journal.Quarantine.Any() || !(await OwnGroups.StateAsync(group).ConfigureAwait(false)).IsUnused) return null;
        return await group.MembersAsync().ConfigureAwait(false) is [var owner] ? new(name, group, owner.Person, Literal.Map.Of(("type", GroupType.Id))) : null;
    }

    private async Task<Unused?> ReadAsync(string name, ObjectHandle handle)
    {
        if (IsGroup(handle)) return await ReadGroupAsync(name, handle).ConfigureAwait(false);
        if (await CountContentsAsync(handle, 1).ConfigureAwait(false) > 0) return null;
        // Do not treat the object as empty if the store has a damaged record that may be one of its writes.
        // A damaged record without an object id could belong to any object.
        if (host.Journal.Quarantine.Any(record => record.ObjectId == handle.Id || record.ObjectId == default)) return null;
        var log = await PrivateLog.ReadAsync(handle).ConfigureAwait(false);
        if (!_keys.Has(log.AuthorOf(handle.Id))) return null;
        if (await handle.MembersAsync().ConfigureAwait(false) is not [var owner]) return null;
        if (!owner.Devices.Any(_keys.Has)) return null;
        if ((await handle.LinksAsync().ConfigureAwait(false)).Count > 0) return null;
        var create = await handle.AskAsync<Literal.Map>(new ObjectMessages.GetCreatePayload()).ConfigureAwait(false);
        return IsEmpty(create) ? new(name, handle, owner.Person, create) : null;
    }

    private static bool IsEmpty(Literal.Map create)
    {
        if (create.Text("type") == GroupSpace.Id) return true;
        // An app-defined type may keep its initial value in any field of the create payload, so such an object is never assumed to be empty.
        if (TypeRegistry.BuiltIn.Describe(create.Text("type") ?? "") is null) return false;
        return !create.Has("initial") && !create.Has("initialElements");
    }

    private async Task<bool> CanReplaceAsync(ObjectHandle other, Unused unused, bool isOwned)
    {
        // This device has just joined the other group, so that one is no longer unused, and its device will not swap it.
        if (IsGroup(other) || IsGroup(unused.Handle)) return IsGroup(other) && IsGroup(unused.Handle);
        // Two of the user's devices may each have an empty object with this name. If both switched, they would just swap objects.
        // So an empty object that the user owns is never replaced by another empty one.
        if (isOwned && await CountContentsAsync(other, 1).ConfigureAwait(false) == 0) return false;
        string type = (await other.StatusAsync().ConfigureAwait(false)).TypeId;
        // Require the same type. PrivateType is accepted too, because an encrypted object reports that type until this device has its key.
        return type == unused.Create.Text("type") || type == PrivateType.Id;
    }

    private async Task MoveAsync(Unused unused, ObjectHandle next)
    {
        var old = unused.Handle;
        await host.NameAsync(unused.Name, next.Id).ConfigureAwait(false);
        // Delete the old object if it is still empty. First write a notice of the replacement into it.
        // The notice makes it read-only, so no write can arrive between the check and the deletion. The notice itself counts as one operation.
        bool isReadOnly = await OwnDevices.TryApplyAsync(old, new MoveMessages.Move(next.Id)).ConfigureAwait(false) is null;
        if (isReadOnly && (IsGroup(old) || await CountContentsAsync(old, 2).ConfigureAwait(false) == 1))
        {
            await host.DropAsync(old.Id).ConfigureAwait(false);
            return;
        }
        await home.Fetch.NameAsync($"{unused.Name}-old", old.Id).ConfigureAwait(false);
        if (!IsGroup(old)) await CopyItemsAsync(unused, next).ConfigureAwait(false);
    }

    private static async Task CopyItemsAsync(Unused written, ObjectHandle next)
    {
        try
        {
            var copier = await ItemCopier.BeginAsync(written.Name, written.Handle, next, CancellationToken.None).ConfigureAwait(false);
            await copier.CopyAsync(CancellationToken.None).ConfigureAwait(false);
        }
        catch (HhsException refused) when (OwnDevices.IsFinal(refused.Why))
        {
            // The items cannot be copied to the replacement: either the old object is not a collection, or the replacement is read-only for
            // this user. The items stay in the old object, which was renamed with the suffix "-old".
        }
    }

    // Counts the encrypted operations after the first entry, up to a limit. Counting needs no key.
    private static ValueTask<int> CountContentsAsync(ObjectHandle handle, int limit) =>
        handle.LogAsync().Where(entry => entry.Hash != handle.Id && ((Literal.Map)entry.Payload).Has("content")).Take(limit).CountAsync();

    /// <summary>A private object that had never been written or shared when it was found.</summary>
    /// <param name="Name">Its name on this device.</param>
    /// <param name="Handle">The object.</param>
    /// <param name="Owner">Its only user.</param>
    /// <param name="Create">Its decrypted create payload.</param>
    public sealed record Unused(string Name, ObjectHandle Handle, KeyId Owner, Literal.Map Create);
}
