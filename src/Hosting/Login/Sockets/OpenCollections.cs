using System.Collections.Immutable;
using Hhs.Actors.Collections;
using Hhs.Actors.Mesh;
using Hhs.Protocols.Login;

namespace Hhs.Hosting;

/// <summary>A collection that a device has opened.</summary>
/// <param name="Request">The device's request.</param>
/// <param name="Response">The server's last response.</param>
/// <param name="Allowed">The result of the access callback. The response gives less access if the collection is deleted.</param>
/// <param name="Generation">The name's state at the time of the response.</param>
internal sealed record OpenCollection(LoginMessage.Open Request, LoginMessage.Opened Response, Access Allowed, NameGeneration Generation)
{
    /// <summary>The length of the collection's log at the time of the response; 0 without access.</summary>
    public long EntryCount { get; init; }

    /// <summary>True if the device got <c>trouble</c> instead of the response, and is answered again when the recovery ends.</summary>
    public bool IsWaiting { get; init; }
}

/// <summary>The collections that are open on one socket. It keeps the allow list of the socket's sync session equal to their objects.</summary>
/// <remarks>Any thread may call this class. The allow list starts empty, and can only get uploads after <see cref="CloseAll"/>.</remarks>
/// <param name="transport">The socket's connection.</param>
/// <param name="left">Called with each name that the device no longer syncs, except by <see cref="CloseAll"/>. The name may never have been open.</param>
internal sealed class OpenCollections(ILoginTransport transport, Action<string> left)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, int> _nameCounts = new(StringComparer.Ordinal);   // By topic, because an object can have several names.
    private volatile ImmutableSortedDictionary<string, OpenCollection> _byName =
        ImmutableSortedDictionary.Create<string, OpenCollection>(StringComparer.Ordinal);
    private volatile ImmutableHashSet<string> _topics = [];
    private ImmutableHashSet<string> _uploads = [];   // None of them is in _topics.
    private bool _isClosed;

    /// <summary>A snapshot of the open collections. It includes the names to which the device has no access.</summary>
    public IReadOnlyDictionary<string, OpenCollection> ByName => _byName;

    /// <summary>The ids of the objects that the device may sync.</summary>
    public IReadOnlySet<string> Topics => _topics;

    /// <summary>Adds or replaces collections, with one change of the allow list.</summary>
    public void Set(IReadOnlyList<OpenCollection> collections)
    {
        lock (_lock)
        {
            if (_isClosed) return;
            EndUpload(collections.SelectMany(TopicsOf));
            string[] added = CountTopics(collections, 1);
            string[] removed = CountTopics(collections.Select(collection => ByName.GetValueOrDefault(collection.Request.Name)), -1);
            _byName = _byName.SetItems(collections.Select(collection => KeyValuePair.Create(collection.Request.Name, collection)));
            Publish(_topics.Union(added).Except(removed), [.. added, .. removed]);
        }
        foreach (var denied in collections.Where(collection => collection.Response.Access == Access.None)) left(denied.Request.Name);
    }

    public void Remove(string name)
    {
        left(name);
        lock (_lock)
        {
            if (!_byName.TryGetValue(name, out var collection)) return;
            string[] removed = CountTopics([collection], -1);
            _byName = _byName.Remove(name);
            Publish(_topics.Except(removed), removed);
        }
    }

    /// <summary>Lets the device send its entries of objects that it may not sync. It gets none of their data.</summary>
    public void BeginUpload(IEnumerable<string> topics)
    {
        lock (_lock)
        {
            string[] added = [.. topics.Where(topic => !_topics.Contains(topic))];
            _uploads = _uploads.Union(added);
            Publish(_topics, added);
        }
    }

    public void EndUpload(IEnumerable<string> topics)
    {
        lock (_lock)
        {
            if (_uploads.IsEmpty) return;
            string[] removed = [.. topics.Where(_uploads.Contains)];
            _uploads = _uploads.Except(removed);
            Publish(_topics, removed);
        }
    }

    public void CloseAll()
    {
        lock (_lock)
        {
            _isClosed = true;
            _byName = _byName.Clear();
            Publish([], [.. _topics]);
        }
    }

    // Returns the topics that have got their first name, or lost their last.
    private string[] CountTopics(IEnumerable<OpenCollection?> collections, int amount) =>
        [.. collections.SelectMany(TopicsOf).Where(topic => AddToCount(topic, amount) == Math.Max(amount, 0))];

    private int AddToCount(string topic, int amount)
    {
        _nameCounts.Remove(topic, out int count);
        count += amount;
        if (count > 0) _nameCounts[topic] = count;
        return count;
    }

    private void Publish(ImmutableHashSet<string> topics, string[] changed)
    {
        _topics = topics;
        if (changed.Length > 0) transport.Allow(new AllowList(topics.Union(_uploads), changed) { UploadOnly = _uploads });
    }

    private static IEnumerable<string> TopicsOf(OpenCollection? collection) => collection?.Response.Objects.Select(id => id.ToString()) ?? [];
}
