using Hhs.Actors.Node;

namespace Hhs.Replicas;

/// <summary>The user's private data about members and invitations: names for people, expiry times of invitations, and revoked devices.</summary>
/// <remarks>Source: docs/peer-to-peer/sharing.md#adding-and-removing-members.</remarks>
/// <param name="host">The host that runs the objects.</param>
/// <param name="home">The home object on that host.</param>
/// <param name="clock">The clock by which invitations expire.</param>
internal sealed class OwnNotes(IPersonHost host, PersonHome home, TimeProvider clock) : IOwnNotes
{
    private readonly KnownRevocations _revocations = new(host.Journal);
    private readonly AccessInvitationTimes _times = new(host.Journal);
    private CachedHome? _cached;

    /// <summary>
    /// Whether the store is read on the caller's thread instead of the thread pool.
    /// The browser build sets this, so that calls from JavaScript run in the order in which they were made.
    /// </summary>
    public bool ReadsOnCallerThread { get; init; }

    /// <summary>Returns the instance that belongs to the device on which <paramref name="obj"/> runs.</summary>
    public static OwnNotes Of(ObjectHandle obj) => (OwnNotes)obj.Host.Notes;

    /// <inheritdoc/>
    public DateTimeOffset Now => clock.GetUtcNow();

    /// <inheritdoc/>
    public bool IsOwnKey(KeyId key) => new MemberKeys(host.Journal, host.Identity).Has(key);

    /// <inheritdoc/>
    public async Task<IReadOnlyList<Card>> DeviceCardsAsync() => (await ReadAsync().ConfigureAwait(false)).Devices.Cards;

    /// <inheritdoc/>
    public Task CatchUpAsync(ContentHash id, CancellationToken cancel) => home.Fetch.CatchUpAsync([id]).WaitAsync(cancel);

    /// <inheritdoc/>
    public IPersonHost Host => host;

    /// <summary>Lists this device's private objects and their names for the user's other devices.</summary>
    public Task UpdateHomeAsync() => home.UpdateAsync();

    /// <inheritdoc/>
    public Task<IReadOnlyList<DeviceRevocation>> RevocationsAsync() => ReadsOnCallerThread ? Task.FromResult(_revocations.All()) : Task.Run(_revocations.All);

    /// <inheritdoc/>
    public string? ValidateName(string name) => HomeNames.Validate(name);

    /// <inheritdoc/>
    public async Task<Func<KeyId, string?>> NamesAsync(ObjectHandle obj) => (await AllNamesAsync(obj).ConfigureAwait(false)).Of;

    /// <summary>Gives a person a name that only the user's devices see. Returns the name as it was stored, which may be normalized.</summary>
    /// <exception cref="HhsException">The name is invalid, another key has it, or the key belongs to this device.</exception>
    public async Task<string> NameAsync(KeyId person, string name)
    {
        if (IsOwnKey(person)) throw HhsException.Invalid($"{person} is the key of this device, not of a person");
        await HomeNames.SetAsync(home, HomeNames.Person, person, name).ConfigureAwait(false);
        return (await ReadAsync().ConfigureAwait(false)).Names.Of(person)
            ?? throw HhsException.Invalid("the name was stored, but this device cannot read it back");
    }

    /// <summary>
    /// Returns the names that the user has given to people and devices.
    /// An invitation to <paramref name="obj"/> can also carry a name for its guest.
    /// That name is included as soon as the guest has joined, even before it is saved permanently.
    /// </summary>
    public async Task<HomeNames> AllNamesAsync(ObjectHandle obj)
    {
        HomeRecord record;
        try
        {
            record = await ReadAsync().ConfigureAwait(false);
        }
        // If the names cannot be read, continue without them. The user must still be able to list members and remove them by key.
        catch (HhsException)
        {
            record = HomeRecord.Empty;
        }
        var guests = await GuestsAsync(record, obj).ConfigureAwait(false);
        var fields = guests.Select(guest => new HomeField(HomeNames.Person, guest.Key.ToString(), HomeNames.ToValue(guest.Value), default));
        return (record with { Fields = [.. record.Fields, .. fields] }).Names;
    }

    /// <inheritdoc/>
    public async Task SaveInvitationAsync(ContentHash id, KeyId link, string? name, TimeSpan? expires)
    {
        if (name is null && expires is null) return;
        var now = clock.GetUtcNow();
        var note = new AccessInvitationNote(id, link, name, expires < DateTimeOffset.MaxValue - now ? now + expires : null);
        if (note.ExpiresAt is { } end) _times.Save(id, link, end);
        try
        {
            await home.WriteAsync([(note.Field, note.Value)]).ConfigureAwait(false);
        }
        catch (HhsException refused) when (name is null && refused.Why.Code is RejectCode.InvalidOperation or RejectCode.Declined)
        {
            // The expiry time could not be shared with the user's other devices. It is saved locally, so this device will still close the invitation.
        }
    }

    /// <summary>
    /// Returns the guest name and expiry time of each invitation.
    /// It merges the data that the user's devices share with the times in the local store.
    /// If the two give different expiry times, the earlier one wins.
    /// </summary>
    public async Task<IReadOnlyList<AccessInvitationNote>> LinksAsync()
    {
        var inHome = AccessInvitationNote.In(await ReadAsync().ConfigureAwait(false));
        var local = _times.All.Select(stored => new AccessInvitationNote(stored.Id, stored.Link, null, stored.End));
        return [.. inHome.Concat(local).GroupBy(note => (note.Id, note.Link)).Select(same =>
            same.First() with { ExpiresAt = same.Min(note => note.ExpiresAt) })];
    }

    /// <summary>
    /// Deletes the saved guest name and expiry time of an invitation that has ended.
    /// If exactly one guest joined, that name becomes the user's permanent name for the guest.
    /// </summary>
    /// <param name="note">The saved guest name and expiry time.</param>
    /// <param name="link">The invitation, or null if this device does not know it.</param>
    public async Task FinishInvitationAsync(AccessInvitationNote note, LinkList.Listed? link)
    {
        _times.Remove(note.Id, note.Link);
        var record = await ReadAsync().ConfigureAwait(false);
        if (record.ValueOf(AccessInvitationNote.Kind, note.Link.ToString()) is null) return;
        List<(string, Literal.Map?)> fields = [(note.Field, null)];
        if (GuestOf(note, link, record.Names) is { } guest) fields.Add(($"{HomeNames.Person} {guest}", HomeNames.ToValue(note.GuestName!)));
        await home.WriteAsync(fields).ConfigureAwait(false);
    }

    // Returns provisional names for guests. If the user created an invitation for "Bob", its only guest is shown as Bob.
    // A second guest could still use that invitation, and then either one could be Bob.
    // So the name becomes permanent only when the invitation is closed.
    private static async Task<Dictionary<KeyId, string>> GuestsAsync(HomeRecord record, ObjectHandle obj)
    {
        AccessInvitationNote[] notes = [.. AccessInvitationNote.In(record).Where(note => note.Id == obj.Root && note.GuestName is not null)];
        var guests = new Dictionary<KeyId, string>();
        if (notes.Length == 0) return guests;
        var links = await obj.AllInvitationsAsync(CancellationToken.None).ConfigureAwait(false);
        foreach (var note in notes)
        {
            if (guests.Values.Contains(note.GuestName, StringComparer.OrdinalIgnoreCase)) continue;
            if (GuestOf(note, links.Find(note.Link), record.Names) is { } guest) guests.TryAdd(guest, note.GuestName!);
        }
        return guests;
    }

    // Returns the guest who should get the name that the user chose when creating the invitation, or null.
    // If several guests used the invitation, it returns null, because the intended one is unknown.
    private static KeyId? GuestOf(AccessInvitationNote note, LinkList.Listed? link, HomeNames names)
    {
        if (note.GuestName is null || link is not { Guests: [var only] }) return null;
        var guest = KeyId.Parse(only);
        return names.Of(guest) is null && names.CheckUnused(note.GuestName, guest) is null ? guest : null;
    }

    // Reads the home object.
    // The result is cached until that object changes, because a read scans its whole log, and every listing of members needs it.
    private async Task<HomeRecord> ReadAsync()
    {
        if (home.Id is not { } id || !host.Journal.Contains(id, id)) return HomeRecord.Empty;
        var handle = await host.FollowAsync(id).ConfigureAwait(false);
        var version = (await handle.StatusAsync().ConfigureAwait(false)).Frontier;
        if (_cached is { } last && last.Version.Equals(version)) return last.Record;
        var record = await HomeRecord.ReadAsync(handle).ConfigureAwait(false);
        _cached = new(version, record);
        return record;
    }

    private sealed record CachedHome(Position Version, HomeRecord Record);
}
