using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Hhs.Actors.Collections;
using Hhs.Actors.Tracker;

namespace Hhs.Actors.Node;

// Collections of an app's own types, by names that are this node's.
// The overloads with isPrivate have a lower priority, so that MapAsync<T>(name, default) means what it did before them.
public sealed partial class HhsNode
{
    /// <inheritdoc cref="MapAsync{T}(string, bool, JsonTypeInfo{T}, CancellationToken)"/>
    public Task<IReplicatedMap<T>> MapAsync<T>(string name, JsonTypeInfo<T>? type = null, CancellationToken cancel = default) where T : notnull =>
        MapAsync(name, isPrivate: false, type, cancel);

    /// <summary>A map of items by keys. A name that is new here makes a new map, which others join by an invitation.</summary>
    /// <param name="name">What the collection is called at this node, also by <c>hhs</c>.</param>
    /// <param name="isPrivate">Whether only its members read it. Your other devices find it by the name, and other people by an invitation.</param>
    /// <param name="type">What a source generator has made for the type (<c>AppJson.Default.Todo</c>); null to look at it by reflection.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">The name is that of another type of object, or of an open one where you ask for a private one.</exception>
    [OverloadResolutionPriority(-1)]
    public async Task<IReplicatedMap<T>> MapAsync<T>(string name, bool isPrivate, JsonTypeInfo<T>? type = null, CancellationToken cancel = default)
        where T : notnull
    {
        var map = new ReplicatedMap<T>(name, Device, new(type), isPrivate);
        // The first question has the object read from the disk: who opens a collection waits for that, and not who asks it later.
        await NamedObject.OrDefaultAsync(map.GetAsync("", cancel)).ConfigureAwait(false);
        return map;
    }

    /// <inheritdoc cref="ListAsync{T}(string, bool, JsonTypeInfo{T}, CancellationToken)"/>
    public Task<IReplicatedList<T>> ListAsync<T>(string name, JsonTypeInfo<T>? type = null, CancellationToken cancel = default) where T : notnull =>
        ListAsync(name, isPrivate: false, type, cancel);

    /// <summary>A list of items in an order that people choose. A name that is new here makes a new list, which others join by an invitation.</summary>
    /// <inheritdoc cref="MapAsync{T}(string, bool, JsonTypeInfo{T}, CancellationToken)"/>
    [OverloadResolutionPriority(-1)]
    public async Task<IReplicatedList<T>> ListAsync<T>(string name, bool isPrivate, JsonTypeInfo<T>? type = null, CancellationToken cancel = default)
        where T : notnull
    {
        var list = new ReplicatedList<T>(name, Device, new(type), isPrivate);
        await NamedObject.OrDefaultAsync(list.Items.GetAsync("", cancel)).ConfigureAwait(false);
        return list;
    }

    /// <inheritdoc cref="LogAsync{T}(string, bool, JsonTypeInfo{T}, CancellationToken)"/>
    public Task<IReplicatedLog<T>> LogAsync<T>(string name, JsonTypeInfo<T>? type = null, CancellationToken cancel = default) where T : notnull =>
        LogAsync(name, isPrivate: false, type, cancel);

    /// <summary>A log to which everybody appends items. A name that is new here makes a new log, which others join by an invitation.</summary>
    /// <inheritdoc cref="MapAsync{T}(string, bool, JsonTypeInfo{T}, CancellationToken)"/>
    [OverloadResolutionPriority(-1)]
    public async Task<IReplicatedLog<T>> LogAsync<T>(string name, bool isPrivate, JsonTypeInfo<T>? type = null, CancellationToken cancel = default)
        where T : notnull
    {
        var log = new ReplicatedLog<T>(name, Device, new(type), isPrivate);
        await NamedObject.OrDefaultAsync(log.CountAsync(cancel)).ConfigureAwait(false);
        return log;
    }

    /// <summary>A space with the members that a class declares. A name that is new here makes a new space, which others join by an invitation.</summary>
    /// <typeparam name="T">A class whose constructor takes the members, see <see cref="IReplicatedSpace{T}"/>.</typeparam>
    /// <param name="name">What the space is called at this node, also by <c>hhs</c>.</param>
    /// <param name="types">What a source generator has made for the items (<c>AppJson.Default</c>); null to look at them by reflection.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="ArgumentException">The class declares no members, or something else among them.</exception>
    /// <exception cref="HhsException">The name, or that of a member, belongs to another type; or a map's items have a <c>[Counter]</c>.</exception>
    public async Task<IReplicatedSpace<T>> SpaceAsync<T>(string name, JsonSerializerContext? types = null, CancellationToken cancel = default) where T : class
    {
        var space = new ReplicatedSpace<T>(name, Device, _ => Task.FromResult(PublicKey), new(types));
        await space.OpenAsync(cancel).ConfigureAwait(false);
        return space;
    }

    /// <summary>Whether several nodes have one store.</summary>
    internal bool IsShared => _settings.Singletons.IsShared;

    /// <summary>The trackers that the node was started with.</summary>
    internal IReadOnlyList<TrackerAddress> Trackers => _settings.Trackers;
}
