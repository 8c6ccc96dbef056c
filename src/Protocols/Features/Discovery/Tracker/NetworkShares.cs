using System.Diagnostics.CodeAnalysis;

namespace Hhs.Protocols;

/// <summary>Groups a tracker's announcements by their source IP network, so that the networks get fair shares of the limited capacity.</summary>
/// <remarks>
/// <para>Shares are per network, because an attacker can create keys for free, but not addresses in other networks.</para>
/// <para>To make room, the network with the most announcements loses its newest one.
/// This happens only if the newcomer's network has at least two announcements fewer.
/// So a flood cannot push out the earlier, honest peers, and a peer that is alone in its network is never evicted.
/// An attacker with enough networks can still keep newcomers out.</para>
/// </remarks>
internal sealed class NetworkShares
{
    private readonly Dictionary<string, SortedSet<Registration>> _members = new(StringComparer.Ordinal);
    private readonly SortedSet<(int Count, string Network)> _bySize = new(Comparer<(int Count, string Network)>.Create(static (a, b) =>
        a.Count != b.Count ? a.Count.CompareTo(b.Count) : string.CompareOrdinal(a.Network, b.Network)));

    public int Count { get; private set; }

    public IEnumerable<Registration> All => _members.Values.SelectMany(members => members);

    public void Add(Registration registration)
    {
        if (!_members.TryGetValue(registration.Network, out var members)) _members.Add(registration.Network, members = new(Registration.ByAge));
        else _bySize.Remove((members.Count, registration.Network));
        members.Add(registration);
        _bySize.Add((members.Count, registration.Network));
        Count++;
    }

    public void Remove(Registration registration)
    {
        var members = _members[registration.Network];
        _bySize.Remove((members.Count, registration.Network));
        members.Remove(registration);
        if (members.Count == 0) _members.Remove(registration.Network);
        else _bySize.Add((members.Count, registration.Network));
        Count--;
    }

    /// <summary>Chooses the announcement to evict for a newcomer from the given network. Returns false if the newcomer must be rejected instead.</summary>
    public bool TryChooseEvicted(string network, [NotNullWhen(true)] out Registration? evicted)
    {
        var (largestCount, largest) = _bySize.Max;
        int own = _members.TryGetValue(network, out var members) ? members.Count : 0;
        evicted = own + 1 < largestCount ? _members[largest].Max : null;
        return evicted is not null;
    }

    /// <summary>
    /// Returns up to <paramref name="maxCount"/> matching announcements. If more match, they are drawn at random, round-robin across the networks.
    /// </summary>
    public List<Registration> Sample(int maxCount, Func<Registration, bool> filter, RandomChoices random)
    {
        var groups = new List<List<Registration>>();
        int count = 0;
        foreach (var members in _members.Values)
        {
            var group = members.Where(filter).ToList();
            if (group.Count > 0) groups.Add(group);
            count += group.Count;
        }
        if (count <= maxCount) return [.. groups.SelectMany(g => g).Order(Registration.ByAge)];
        random.Shuffle(groups);
        var sample = new List<Registration>(maxCount);
        while (sample.Count < maxCount)
        {
            for (int i = groups.Count - 1; i >= 0 && sample.Count < maxCount; i--)
            {
                sample.Add(random.Draw(groups[i]));
                if (groups[i].Count == 0) groups.RemoveAt(i);
            }
        }
        return sample;
    }
}

/// <summary>An announcement stored in the tracker's registry.</summary>
internal sealed class Registration(string topic, string network, long serial)
{
    public string Topic => topic;
    public string Network => network;
    public required TrackerPeer Peer { get; set; }
    public string? Instance { get; init; }
    public TimeSpan Expires { get; set; }

    // Orders announcements by their first arrival. Renewing an announcement does not change its position.
    public static readonly IComparer<Registration> ByAge = Comparer<Registration>.Create(static (a, b) => a.Serial.CompareTo(b.Serial));

    private long Serial => serial;
}
