using System.Collections.Immutable;
using Hhs.Actors;
using Hhs.Actors.Collections;
using Hhs.Login;
using Hhs.Replicas;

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
/// <remarks>The allow list starts empty, and can only get uploads after <see cref="CloseAll"/>. Any thread may read the two snapshots.</remarks>
internal sealed class OpenCollections(DeviceLink link, WhileOpenCalls whileOpen)
{
    private readonly Dictionary<string, Task<bool>> _whileOpen = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> _nameCounts = new(StringComparer.Ordinal);   // By topic, because an object can have several names.
    private ImmutableSortedDictionary<string, OpenCollection> _byName = ImmutableSortedDictionary.Create<string, OpenCollection>(StringComparer.Ordinal);
    private ImmutableHashSet<string> _topics = [];
    private ImmutableHashSet<string> _permissions = [];   // All of them are in _topics.
    private ImmutableHashSet<string> _uploads = [];   // None of them is in _topics.

    /// <summary>A snapshot of the open collections. It includes the names to which the device has no access.</summary>
    public IReadOnlyDictionary<string, OpenCollection> ByName => _byName;

    /// <summary>The ids of the objects that the device may sync.</summary>
    public IReadOnlySet<string> Topics => _topics;

    /// <summary>Adds or replaces collections, with one change of the allow list.</summary>
    public void Set(IReadOnlyList<OpenCollection> collections)
    {
        if (link.IsClosed) return;
        EndUpload(collections.SelectMany(TopicsOf));
        string[] added = CountTopics(collections, 1);
        string[] removed = CountTopics(collections.Select(collection => ByName.GetValueOrDefault(collection.Request.Name)), -1);
        _byName = _byName.SetItems(collections.Select(collection => KeyValuePair.Create(collection.Request.Name, collection)));
        _permissions = _permissions.Union(collections.SelectMany(collection => TopicsOf(collection).Skip(1)));
        Publish(_topics.Union(added).Except(removed), [.. added, .. removed]);
        foreach (var denied in collections.Where(collection => collection.Response.Access == Access.None)) LeaveWhileOpen(denied.Request.Name);
    }

    public void Remove(string name)
    {
        LeaveWhileOpen(name);
        if (!_byName.TryGetValue(name, out var collection)) return;
        string[] removed = CountTopics([collection], -1);
        _byName = _byName.Remove(name);
        Publish(_topics.Except(removed), removed);
    }

    /// <summary>Lets the device send its entries of objects that it may not sync. It gets none of their data.</summary>
    public void BeginUpload(IEnumerable<string> topics)
    {
        string[] added = [.. topics.Where(topic => !_topics.Contains(topic))];
        _uploads = _uploads.Union(added);
        Publish(_topics, added);
    }

    public void EndUpload(IEnumerable<string> topics)
    {
        if (_uploads.IsEmpty) return;
        string[] removed = [.. topics.Where(_uploads.Contains)];
        _uploads = _uploads.Except(removed);
        Publish(_topics, removed);
    }

    /// <summary>Returns the collections that were open.</summary>
    public IReadOnlyDictionary<string, OpenCollection> CloseAll()
    {
        var closed = _byName;
        _byName = _byName.Clear();
        Publish([], [.. _topics]);
        foreach (string name in _whileOpen.Keys.ToList()) LeaveWhileOpen(name);
        return closed;
    }

    /// <summary>Waits for the app's <c>WhileOpen</c>. Returns false if that has failed. A later request then calls the app again.</summary>
    public async Task<bool> EnterWhileOpenAsync(ServedName family, string name)
    {
        if (link.IsClosed) return true;
        if (!_whileOpen.TryGetValue(name, out var ready)) _whileOpen[name] = ready = whileOpen.Enter(family, name);
        if (await ready.On(link.Loop)) return true;
        LeaveWhileOpen(name);
        return false;
    }

    private void LeaveWhileOpen(string name)
    {
        if (_whileOpen.Remove(name)) whileOpen.Leave(name);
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
        link.Loop.AssertCurrent();
        _topics = topics;
        if (changed.Length == 0) return;
        _permissions = _permissions.Except(changed.Where(topic => !topics.Contains(topic)));
        link.Transport.Allow(new AllowList(topics.Union(_uploads), changed) { UploadOnly = _uploads, Permissions = _permissions });
    }

    private static IEnumerable<string> TopicsOf(OpenCollection? collection) => collection?.Response.Objects.Select(id => id.ToString()) ?? [];
}
