using System.Text.Json.Serialization.Metadata;
using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Actors.Tracker;

namespace Hhs.Actors.Node;

// Collections of an app's own types, by names that are this node's.
public sealed partial class HhsNode
{
    /// <summary>A map of items by keys. A name that is new here makes a new map, which others join by an invitation.</summary>
    /// <param name="name">What the map is called at this node, also by <c>hhs</c>.</param>
    /// <param name="type">What a source generator has made for the type (<c>AppJson.Default.Todo</c>); null to look at it by reflection.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">The name is another kind of object's.</exception>
    public async Task<IReplicatedMap<T>> MapAsync<T>(string name, JsonTypeInfo<T>? type = null, CancellationToken cancel = default) where T : notnull
    {
        var map = new ReplicatedMap<T>(name, _named, new(type));
        await ReadyAsync(map.GetAsync("", cancel)).ConfigureAwait(false);
        return map;
    }

    /// <summary>A list of items in an order that people choose. A name that is new here makes a new list, which others join by an invitation.</summary>
    /// <param name="name">What the list is called at this node, also by <c>hhs</c>.</param>
    /// <param name="type">As for <see cref="MapAsync"/>.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">The name is another kind of object's.</exception>
    public async Task<IReplicatedList<T>> ListAsync<T>(string name, JsonTypeInfo<T>? type = null, CancellationToken cancel = default) where T : notnull
    {
        var list = new ReplicatedList<T>(name, _named, new(type));
        await ReadyAsync(list.Items.GetAsync("", cancel)).ConfigureAwait(false);
        return list;
    }

    /// <summary>A log to which everybody appends items. A name that is new here makes a new log, which others join by an invitation.</summary>
    /// <param name="name">What the log is called at this node, also by <c>hhs</c>.</param>
    /// <param name="type">As for <see cref="MapAsync"/>.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">The name is another kind of object's.</exception>
    public async Task<IReplicatedLog<T>> LogAsync<T>(string name, JsonTypeInfo<T>? type = null, CancellationToken cancel = default) where T : notnull
    {
        var log = new ReplicatedLog<T>(name, _named, new(type));
        await ReadyAsync(log.CountAsync(cancel)).ConfigureAwait(false);
        return log;
    }

    /// <summary>The same as <see cref="MapAsync"/> for a map that only its members read. A name that is new here makes a new one.</summary>
    /// <remarks>
    /// Another device joins it by an invitation, and reads it once it is let in, by <see cref="ObjectHandle.AddMemberAsync"/> or <see cref="AddDeviceAsync"/>.
    /// </remarks>
    /// <param name="name">What the map is called at this node, also by <c>hhs</c>.</param>
    /// <param name="type">As for <see cref="MapAsync"/>.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">The name is an open object's, or another kind of object's.</exception>
    public async Task<IReplicatedMap<T>> PrivateMapAsync<T>(string name, JsonTypeInfo<T>? type = null, CancellationToken cancel = default) where T : notnull
    {
        var map = new ReplicatedMap<T>(name, _named, new(type), isPrivate: true);
        await ReadyAsync(map.GetAsync("", cancel)).ConfigureAwait(false);
        return map;
    }

    /// <summary>The same as <see cref="ListAsync"/> for a list that only its members read. A name that is new here makes a new one.</summary>
    /// <remarks>
    /// Another device joins it by an invitation, and reads it once it is let in, by <see cref="ObjectHandle.AddMemberAsync"/> or <see cref="AddDeviceAsync"/>.
    /// </remarks>
    /// <param name="name">What the list is called at this node, also by <c>hhs</c>.</param>
    /// <param name="type">As for <see cref="MapAsync"/>.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">The name is an open object's, or another kind of object's.</exception>
    public async Task<IReplicatedList<T>> PrivateListAsync<T>(string name, JsonTypeInfo<T>? type = null, CancellationToken cancel = default) where T : notnull
    {
        var list = new ReplicatedList<T>(name, _named, new(type), isPrivate: true);
        await ReadyAsync(list.Items.GetAsync("", cancel)).ConfigureAwait(false);
        return list;
    }

    /// <summary>The same as <see cref="LogAsync"/> for a log that only its members read. A name that is new here makes a new one.</summary>
    /// <remarks>
    /// Another device joins it by an invitation, and reads it once it is let in, by <see cref="ObjectHandle.AddMemberAsync"/> or <see cref="AddDeviceAsync"/>.
    /// </remarks>
    /// <param name="name">What the log is called at this node, also by <c>hhs</c>.</param>
    /// <param name="type">As for <see cref="MapAsync"/>.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">The name is an open object's, or another kind of object's.</exception>
    public async Task<IReplicatedLog<T>> PrivateLogAsync<T>(string name, JsonTypeInfo<T>? type = null, CancellationToken cancel = default) where T : notnull
    {
        var log = new ReplicatedLog<T>(name, _named, new(type), isPrivate: true);
        await ReadyAsync(log.CountAsync(cancel)).ConfigureAwait(false);
        return log;
    }

    /// <summary>Whether several nodes have one store.</summary>
    internal bool IsShared => _settings.Singletons.IsShared;

    // Any of several nodes can be the first that is asked for a name, and two at once.
    internal async Task<string> SeedOfAsync(string name, CancellationToken cancel) =>
        IsShared ? (await _link.AskAsync<NodeProtocol.Seed>(new NodeProtocol.GetSeed(name), null, cancel).ConfigureAwait(false)).Text : NewSeed();

    /// <summary>The trackers that the node was started with.</summary>
    internal IReadOnlyList<TrackerAddress> Trackers => _settings.Trackers;

    // The first question has the object read from the disk: who opens a collection waits for that, and not who asks it later.
    // Of somebody else's nothing may be here yet, or no key.
    private static async Task ReadyAsync(Task first)
    {
        try
        {
            await first.ConfigureAwait(false);
        }
        catch (HhsException refused) when (refused is ObjectNotHereException || refused.Why == LocalObject.NotForUs)
        {
        }
    }
}
