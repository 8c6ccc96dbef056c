using System.Collections.Immutable;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Protocols;
using Hhs.Protocols.Relay;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Decides what a members-only relay stores: the admitted objects, and the attachments and a few small objects of their members.</summary>
/// <remarks>
/// <para>A request shows only a key and an id. So a stranger is refused at once, and a member's object is judged when its first entry has arrived.
/// Any peer may sync a hosted object, because guests and new devices are strangers until they have done so.</para>
/// <para>The members are read from the admitted objects at the start, and after each growth. Nothing is dropped while one of them has not answered.
/// Only the relay's actor calls this class. Source: docs/operations/relays.md#only-your-groups.</para>
/// </remarks>
internal sealed class RelayAdmission
{
    private readonly RelaySetup _setup;
    private readonly RelayBook _book;
    private readonly Action<ContentHash> _drop;
    private readonly AdmittedObjects _admitted;
    private readonly SpaceUpgrades _upgrades;
    private readonly MemberQueries _queries;
    private readonly OrderedDictionary<KeyId, DateTimeOffset> _founders = [];   // The devices that may bring groups, and until when.
    private readonly Dictionary<ContentHash, KeyId?> _personal = [];   // The members' own objects. The value is the person of a home object.
    private readonly Dictionary<(ContentHash Id, KeyId Key), RelayLimit> _unwanted = [];   // The requests that have brought an object that was then dropped.
    private readonly Dictionary<ContentHash, long> _replacedBytes = [];   // The sizes of the spaces when they were found to be upgraded.
    private RelayMembers _members = new([]);
    private ImmutableHashSet<KeyId> _published = [];

    /// <param name="setup">The relay's dependencies.</param>
    /// <param name="book">The hosted objects.</param>
    /// <param name="send">Sends a query to an object, and passes the result to <see cref="OnAnswered"/>.</param>
    /// <param name="drop">Begins to drop a hosted object, unless it is being fetched.</param>
    public RelayAdmission(RelaySetup setup, RelayBook book, Action<ContentHash, GetMemberNodes> send, Action<ContentHash> drop)
    {
        (_setup, _book, _drop, _queries) = (setup, book, drop, new(send));
        _admitted = new(Journal, StoredData.Select(hosted => hosted.Id).Where(id => !PrivateObjects.IsHome(Journal, id)));
        _upgrades = new(_admitted, IsGroup);
        foreach (var id in StoredData.Select(hosted => hosted.Id).Where(id => !_admitted.Contains(id) && !IsGroup(id)))
            _personal.Add(id, PrivateObjects.PersonOfHome(Journal, id));
    }

    /// <summary>True while a running query may still change the members.</summary>
    public bool IsAsking => !_queries.IsIdle;

    /// <inheritdoc cref="MemberQueries.IsLoading"/>
    public bool IsLoading => _queries.IsLoading;

    public void Start()
    {
        _setup.Mesh.Tell(new MeshProtocol.SetMembers(_published), null);
        foreach (var hosted in StoredData.Where(hosted => _admitted.Contains(hosted.Id))) ReadMembers(hosted.Id);
        Update();
    }

    /// <summary>Returns why a key may not ask the relay to fetch an object, or null if it may.</summary>
    public RelayLimit? WhyRefused(ContentHash id, KeyId key)
    {
        if (_admitted.Contains(id)) return null;
        if (!IsKnown(key)) return RelayLimit.NotAdmitted;
        return _unwanted.TryGetValue((id, key), out var limit) ? limit : null;
    }

    public void AdmitGroupsOf(KeyId device)
    {
        _founders.Remove(device);
        if (_founders.Count == FoundersMax) _founders.RemoveAt(0);
        _founders.Add(device, Now + FoundingTime);
        foreach (var request in _unwanted.Keys.Where(request => request.Key == device)) _unwanted.Remove(request);
        _published = _published.Remove(device);   // Her sessions then repeat their refused requests.
        Publish();
        Update();
    }

    /// <summary>Judges a hosted object that has grown, or whose fetch has ended.</summary>
    public void OnGrew(ContentHash id)
    {
        if (_book.Find(id) is not { Pieces: null, Bytes: > 0 } hosted) return;
        if (_admitted.Contains(id)) ReadMembers(id);
        else Judge(hosted);
    }

    public void OnAnswered(ContentHash id, GetMemberNodes.Result? result)
    {
        if (_queries.OnAnswered(id, result)) Update();
    }

    public void OnDropped(ContentHash id)
    {
        _personal.Remove(id);
        _replacedBytes.Remove(id);
        if (_queries.Forget(id)) Update();
    }

    public void OnSweep()
    {
        _admitted.Save();
        _queries.RepeatFailed();
        foreach (var (device, _) in _founders.Where(founder => !IsFounder(founder.Key)).ToArray()) _founders.Remove(device);
        Update();
    }

    /// <summary>Ends an object's admission, and drops the attachments and objects of the people who belong to no other.</summary>
    /// <returns>False if the object was not admitted.</returns>
    public bool Revoke(ContentHash id)
    {
        if (!_admitted.Remove(id)) return false;
        var before = _members;
        _queries.Forget(id);
        // The operator's own device would bring the object back at once.
        _founders.Clear();
        Drop(id);
        Update();
        var files = _book.Hosted.Where(hosted => hosted.Pieces is not null && before.PersonOf(hosted.Owner) is not null && HasLostMember(hosted));
        foreach (var file in files.ToArray()) _drop(file.Id);
        return true;
    }

    /// <summary>Returns whether an object may grow no further.</summary>
    public bool ExceedsRoom(HostedObject hosted)
    {
        if (hosted.Pieces is not null) return HasLostMember(hosted);
        // Late devices still bring a few writes to an upgraded space. But a person whom the group has removed can write there too.
        if (_replacedBytes.TryGetValue(hosted.Id, out long bytes)) return hosted.Bytes - bytes > MemberBytesMax;
        return _personal.ContainsKey(hosted.Id) && RoomOf(hosted).Sum(one => one.Bytes) > MemberBytesMax;
    }

    public AdmissionProtocol.Admitted[] List() => [.. _admitted.Ids.Order().Select(Describe)];

    private IJournal Journal => _setup.Journal;

    private DateTimeOffset Now => _setup.Clock.GetUtcNow();

    private IEnumerable<HostedObject> StoredData => _book.Hosted.Where(hosted => hosted is { Pieces: null, Bytes: > 0 });

    private bool IsGroup(ContentHash id) => StoredGroups.IsGroup(Journal, id);

    private bool IsFounder(KeyId device) => _founders.TryGetValue(device, out var until) && Now < until;

    private bool IsKnown(KeyId device) => _members.PersonOf(device) is not null || IsFounder(device);

    private bool HasLostMember(HostedObject file) => _queries.IsComplete && !IsKnown(file.Owner);

    private void ReadMembers(ContentHash id)
    {
        if (_queries.Contains(id) || PrivateObjects.HasMembers(Journal, id)) _queries.Request(id);
    }

    private void Update()
    {
        if (_queries.IsLoading) return;
        if (_queries.IsComplete) _upgrades.MarkReplaced(_queries.Results);
        foreach (var space in _queries.Results.Keys.Where(_upgrades.IsReplaced)) _replacedBytes.TryAdd(space, _book.Find(space)?.Bytes ?? 0);
        _members = new(_queries.Results.Where(each => !_replacedBytes.ContainsKey(each.Key)));
        Publish();
        foreach (var id in StoredData.Select(hosted => hosted.Id).Where(id => !_admitted.Contains(id)).ToArray())
        {
            if (_book.Find(id) is { } hosted) Judge(hosted);
        }
    }

    private void Publish()
    {
        ImmutableHashSet<KeyId> known = [.. _members.Devices, .. _founders.Keys];
        if (known.SetEquals(_published)) return;
        _setup.Mesh.Tell(new MeshProtocol.SetMembers(known) { Added = known.Except(_published) }, null);
        _published = known;
    }

    // Admits an object, leaves it in its member's own room, or drops it.
    private void Judge(HostedObject hosted)
    {
        var (id, key) = (hosted.Id, hosted.Owner);
        bool isNew = !_personal.ContainsKey(id);
        if (IsFounder(key) && PrivateObjects.HasMembers(Journal, id) && !PrivateObjects.IsHome(Journal, id)) Admit(id, space: null);
        else if (isNew && IsGroup(id)) JudgeGroup(hosted);
        else
        {
            if (isNew) _personal.Add(id, PrivateObjects.PersonOfHome(Journal, id));
            if (PersonOf(hosted) is null && _queries.IsComplete) Drop(id);
            else if (isNew && !FitsRoom(hosted)) Refuse(hosted, RelayLimit.MemberQuota);
        }
    }

    private void JudgeGroup(HostedObject group)
    {
        if (_upgrades.FindUpgradable(_members.OwnedBy(group.Owner)) is { } space) Admit(group.Id, space);
        else if (!_queries.IsLoading) Refuse(group, RelayLimit.NotAdmitted);
    }

    private void Admit(ContentHash id, ContentHash? space)
    {
        _personal.Remove(id);
        _admitted.Put(id, space);
        _queries.Request(id);
    }

    private void Refuse(HostedObject hosted, RelayLimit limit)
    {
        if (_unwanted.Count >= UnwantedMax) _unwanted.Clear();
        _unwanted[(hosted.Id, hosted.Owner)] = limit;
        _personal.Remove(hosted.Id);
        Drop(hosted.Id, limit);
    }

    // The sessions tell their peers the reason when the topic closes.
    private void Drop(ContentHash id, RelayLimit limit = RelayLimit.NotAdmitted)
    {
        if (_book.Find(id) is not null) _setup.Stopped[id.ToString()] = limit;
        _drop(id);
    }

    // A home object stays with its person when the device that has uploaded it is removed, because her phrase must still find it.
    private KeyId? PersonOf(HostedObject hosted)
    {
        if (_personal.GetValueOrDefault(hosted.Id) is { } person && _members.HasPerson(person)) return person;
        return _members.PersonOf(hosted.Owner) ?? (IsFounder(hosted.Owner) ? hosted.Owner : null);
    }

    private bool FitsRoom(HostedObject hosted) => RoomOf(hosted).Count() <= MemberObjectsMax && !ExceedsRoom(hosted);

    private IEnumerable<HostedObject> RoomOf(HostedObject hosted) =>
        PersonOf(hosted) is { } person ? _personal.Keys.Select(_book.Find).OfType<HostedObject>().Where(one => PersonOf(one) == person) : [hosted];

    private AdmissionProtocol.Admitted Describe(ContentHash id)
    {
        var hosted = _book.Find(id);
        if (hosted is not { Bytes: > 0 }) return new(id, "not stored", 0, 0, null);
        if (_upgrades.IsReplaced(id)) return new(id, "upgraded space", 0, hosted.Bytes, hosted.LastUsed);
        string kind = IsGroup(id) ? "group" : _queries.Contains(id) ? "private object" : "public object";
        return new(id, kind, _queries.Results.GetValueOrDefault(id)?.Persons.Length ?? 0, hosted.Bytes, hosted.LastUsed);
    }

    /// <summary>The number of a member's own objects. A further one is refused.</summary>
    public const int MemberObjectsMax = 64;

    /// <summary>The size of a member's own objects, without attachments. An object that grows beyond it is no longer synced.</summary>
    public const int MemberBytesMax = 4 << 20;

    /// <summary>The number of devices that may bring groups at a time. A further one replaces the oldest.</summary>
    public const int FoundersMax = 64;

    public static readonly TimeSpan FoundingTime = TimeSpan.FromHours(1);

    private const int UnwantedMax = 4_096;
}
