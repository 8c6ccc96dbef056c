using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Immutable table of the people and devices that belong to a relay's admitted objects.</summary>
internal sealed class RelayMembers
{
    private readonly Dictionary<KeyId, KeyId> _persons = [];
    private readonly HashSet<KeyId> _people = [];
    private readonly List<(KeyId Device, ContentHash Id)> _owned = [];

    public RelayMembers(IEnumerable<KeyValuePair<ContentHash, GetMemberNodes.Result>> objects)
    {
        foreach (var (id, members) in objects)
        {
            foreach (var member in members.Persons) Add(id, member);
        }
    }

    public IEnumerable<KeyId> Devices => _persons.Keys;

    public bool HasPerson(KeyId person) => _people.Contains(person);

    /// <summary>Returns the member who has a device, or null for a stranger's.</summary>
    public KeyId? PersonOf(KeyId device) => _persons.TryGetValue(device, out var person) ? person : null;

    /// <summary>Returns the objects that a device's person owns.</summary>
    public IEnumerable<ContentHash> OwnedBy(KeyId device) => _owned.Where(owned => owned.Device == device).Select(owned => owned.Id);

    private void Add(ContentHash id, MemberList.Listed member)
    {
        if (!KeyId.TryParse(member.Person, out var person)) return;
        _people.Add(person);
        foreach (string text in member.Devices)
        {
            if (!KeyId.TryParse(text, out var device)) continue;
            _persons.TryAdd(device, person);
            if (member.Right == Right.Own) _owned.Add((device, id));
        }
    }
}
