using Hhs.Actors.Objects;
using Hhs.Actors.Private;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Node;

/// <summary>Notes of this device about members and links: your names for people, the ends of your links, and removed devices.</summary>
/// <remarks>Source: docs/sharing.md#names.</remarks>
/// <param name="host">Whatever runs the objects.</param>
/// <param name="home">The person's home there.</param>
/// <param name="clock">The time by which links end.</param>
internal sealed class OwnNotes(IPersonHost host, PersonHome home, TimeProvider clock) : IOwnNotes
{
    private readonly KnownRevocations _strikes = new(host.Journal);
    private readonly AccessInvitationTimes _times = new(host.Journal);
    private Read? _last;

    /// <summary>Whether the store is read on the caller's thread: a page does its calls in their order.</summary>
    public bool IsInOrder { get; init; }

    /// <summary>Those of the device that has an object.</summary>
    public static OwnNotes Of(ObjectHandle obj) => (OwnNotes)obj.Host.Notes;

    /// <inheritdoc/>
    public Task<IReadOnlyList<DeviceRevocation>> StrikesAsync() => IsInOrder ? Task.FromResult(_strikes.All()) : Task.Run(_strikes.All);

    /// <inheritdoc/>
    public string? WhyNoName(string name) => HomeNames.WhyNot(name);

    /// <inheritdoc/>
    public async Task<Func<KeyId, string?>> NamesAsync(ObjectHandle obj) => (await AllNamesAsync(obj).ConfigureAwait(false)).Of;

    /// <summary>Gives a person a name, and answers it as home has it then.</summary>
    /// <exception cref="HhsException">It cannot be a name, somebody else has it, or the key is this device's.</exception>
    public async Task<string> NameAsync(KeyId person, string name)
    {
        if (new MemberKeys(host.Journal, host.Identity).Has(person)) throw HhsException.Invalid($"{person} is this device, and no person");
        await HomeNames.GiveAsync(home, HomeNames.Person, person, name).ConfigureAwait(false);
        return (await ReadAsync().ConfigureAwait(false)).Names.Of(person)
            ?? throw HhsException.Invalid("the name is written, and this device cannot read it in home");
    }

    /// <summary>Home as it is here, with the names of an object's newest guests as if they were written already.</summary>
    public async Task<HomeNames> AllNamesAsync(ObjectHandle obj)
    {
        HomeRecord record;
        try
        {
            record = await ReadAsync().ConfigureAwait(false);
        }
        catch (HhsException)   // members are listed and removed by their keys, whatever is wrong with home
        {
            record = HomeRecord.Empty;
        }
        var guests = await GuestsAsync(record, obj).ConfigureAwait(false);
        var fields = guests.Select(guest => new HomeField(HomeNames.Person, guest.Key.ToString(), HomeNames.Named(guest.Value), default));
        return (record with { Fields = [.. record.Fields, .. fields] }).Names;
    }

    /// <inheritdoc/>
    public async Task KeepAsync(ContentHash id, KeyId link, string? name, TimeSpan? expires)
    {
        if (name is null && expires is null) return;
        var now = clock.GetUtcNow();
        var note = new AccessInvitationNote(id, link, name, expires < DateTimeOffset.MaxValue - now ? now + expires : null);
        if (note.Ends is { } end) _times.Keep(id, link, end);
        try
        {
            await home.WriteAsync([(note.Field, note.Value)]).ConfigureAwait(false);
        }
        catch (HhsException refused) when (name is null && refused.Why.Code is RejectCode.InvalidOperation or RejectCode.Declined)
        {
            // Without a home this device alone closes it.
        }
    }

    /// <summary>The notes about all links, of home and of this store. Of two ends the earlier one holds.</summary>
    public async Task<IReadOnlyList<AccessInvitationNote>> LinksAsync()
    {
        var inHome = AccessInvitationNote.In(await ReadAsync().ConfigureAwait(false));
        var here = _times.All.Select(kept => new AccessInvitationNote(kept.Id, kept.Link, null, kept.End));
        return [.. inHome.Concat(here).GroupBy(note => (note.Id, note.Link)).Select(same => same.First() with { Ends = same.Min(note => note.Ends) })];
    }

    /// <summary>A link is over: its only guest gets the name that it was for, and the note goes.</summary>
    /// <param name="note">The note.</param>
    /// <param name="link">The link; null if it is not known here.</param>
    public async Task EndAsync(AccessInvitationNote note, LinkList.Listed? link)
    {
        _times.Forget(note.Id, note.Link);
        var record = await ReadAsync().ConfigureAwait(false);
        if (record.ValueOf(AccessInvitationNote.Kind, note.Link.ToString()) is null) return;
        List<(string, Literal.Map?)> fields = [(note.Field, null)];
        if (GuestOf(note, link, record.Names) is { } guest) fields.Add(($"{HomeNames.Person} {guest}", HomeNames.Named(note.For!)));
        await home.WriteAsync(fields).ConfigureAwait(false);
    }

    // A guest has the name from the first moment on. It is written when the link is closed: until then somebody else may turn out to have come, too.
    private static async Task<Dictionary<KeyId, string>> GuestsAsync(HomeRecord record, ObjectHandle obj)
    {
        AccessInvitationNote[] notes = [.. AccessInvitationNote.In(record).Where(note => note.Id == obj.Root && note.For is not null)];
        var guests = new Dictionary<KeyId, string>();
        if (notes.Length == 0) return guests;
        var links = await obj.AllLinksAsync(CancellationToken.None).ConfigureAwait(false);
        foreach (var note in notes)
        {
            if (guests.Values.Contains(note.For, StringComparer.OrdinalIgnoreCase)) continue;
            if (GuestOf(note, links.Find(note.Link), record.Names) is { } guest) guests.TryAdd(guest, note.For!);
        }
        return guests;
    }

    // Among several guests nobody is known to be the one that was meant.
    private static KeyId? GuestOf(AccessInvitationNote note, LinkList.Listed? link, HomeNames names)
    {
        if (note.For is null || link is not { Guests: [var only] }) return null;
        var guest = KeyId.Parse(only);
        return names.Of(guest) is null && names.WhyTaken(note.For, guest) is null ? guest : null;
    }

    // Every list of members asks, and reading takes home's whole log.
    private async Task<HomeRecord> ReadAsync()
    {
        if (home.Id is not { } id || !host.Journal.Contains(id, id)) return HomeRecord.Empty;
        var handle = await host.FollowAsync(id).ConfigureAwait(false);
        var version = (await handle.StatusAsync().ConfigureAwait(false)).Frontier;
        if (_last is { } last && last.Version.Equals(version)) return last.Record;
        var record = await HomeRecord.ReadAsync(handle).ConfigureAwait(false);
        _last = new(version, record);
        return record;
    }

    private sealed record Read(Position Version, HomeRecord Record);
}
