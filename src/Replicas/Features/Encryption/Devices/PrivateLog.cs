using Hhs.Actors.Node;

namespace Hhs.Replicas;

/// <summary>
/// The unencrypted part of a private object's log, which every peer can read: the owners, the device certificates (cards), the device
/// revocations, and the author of each entry.
/// </summary>
internal sealed class PrivateLog
{
    private readonly Dictionary<ContentHash, KeyId> _authors = [];
    private readonly List<(ContentHash Entry, ContentHash[] Predecessors)> _graph = [];
    private readonly List<Card> _cards = [], _paperCards = [];
    private readonly HashSet<KeyId> _ownersDevices = [];
    private readonly List<DeviceRevocation> _revocations = [];

    /// <summary>The hashes of all entries.</summary>
    public IReadOnlyList<ContentHash> Entries => [.. _authors.Keys];

    /// <summary>The key ids of the object's owners.</summary>
    public IReadOnlyList<KeyId> Owners { get; private set; } = [];

    /// <summary>The certificates (cards) of all devices that were ever added, including guests' devices and revoked devices.</summary>
    public IReadOnlyList<Card> Cards => _cards;

    /// <summary>The cards that their persons or an owner's devices have marked as a <see cref="PaperDevice"/>.</summary>
    public IReadOnlyList<Card> PaperCards => _paperCards;

    /// <summary>All device revocations.</summary>
    public IReadOnlyList<DeviceRevocation> Revocations => _revocations;

    /// <summary>Reads the log of a locally stored object.</summary>
    public static async Task<PrivateLog> ReadAsync(ObjectHandle obj)
    {
        var log = new PrivateLog();
        await foreach (var entry in obj.LogAsync().ConfigureAwait(false))
        {
            log._graph.Add((entry.Hash, [.. entry.Header.PrevEntryHashes]));
            log.Add(entry.Hash, (Literal.Map)entry.Payload);
        }
        return log;
    }

    /// <summary>Returns the key that signed an entry.</summary>
    public KeyId AuthorOf(ContentHash entry) => _authors.GetValueOrDefault(entry);

    /// <summary>Returns the given entries, and all that have one of them in their history.</summary>
    public IReadOnlySet<ContentHash> Since(IEnumerable<ContentHash> entries)
    {
        var found = entries.ToHashSet();
        foreach (var (entry, predecessors) in _graph)
        {
            if (found.Overlaps(predecessors)) found.Add(entry);
        }
        return found;
    }

    private bool MayMark(KeyId author, Card paper) => author == paper.Person.KeyId || _ownersDevices.Contains(author);

    private void Add(ContentHash entry, Literal.Map payload)
    {
        _authors[entry] = KeyId.Parse(payload.Text(SignedPayload.Author));
        if (payload["owners"] is Literal.Array owners) Owners = [.. owners.Items.ToArray().Select(owner => Owner.Read(owner, isVerified: true)!.Person.KeyId)];
        if (payload["change"] is not Literal.Array changes) return;
        foreach (var change in changes.Items)
        {
            switch (AccessChange.Read(change, isVerified: true))
            {
                case AccessChange.AddDevice(var card):
                    _cards.Add(card);
                    if (Owners.Contains(card.Person.KeyId)) _ownersDevices.Add(card.Device.KeyId);
                    if (PaperDevice.IsMarkedIn(payload, card) && MayMark(_authors[entry], card)) _paperCards.Add(card);
                    break;
                case AccessChange.Joins join: _cards.Add(join.Card); break;
                case AccessChange.Strikes(var revocation): _revocations.Add(revocation); break;
            }
        }
    }
}
