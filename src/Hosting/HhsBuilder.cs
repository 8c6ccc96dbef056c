using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting;

/// <summary>Adds collections that are injected where they are used. All are opened with the host, and sync from then on.</summary>
/// <remarks>
/// Two of one type are told apart by their names: <c>[FromKeyedServices("archive")] IReplicatedMap&lt;Todo&gt; archive</c>. A name stands for one collection of
/// one type: another one under it would mix its items with those that are there.
/// </remarks>
public sealed partial class HhsBuilder
{
    internal HhsBuilder(IServiceCollection services) => Services = services;

    /// <summary>The host's services.</summary>
    public IServiceCollection Services { get; }

    /// <summary>Adds a map of items by keys, to be injected as <see cref="IReplicatedMap{T}"/>.</summary>
    /// <param name="name">What the map is called at this node, also by <c>hhs</c>. A name that is new there makes a new map.</param>
    /// <param name="type">What a source generator has made for the type (<c>AppJson.Default.Todo</c>); null to look at it by reflection.</param>
    /// <exception cref="ArgumentException">That cannot be a name, or is another collection's.</exception>
    public HhsBuilder AddMap<T>(string name, JsonTypeInfo<T>? type = null) where T : notnull =>
        Add<IReplicatedMap<T>>(name, objects => new ReplicatedMap<T>(name, objects, new(type)), (map, cancel) => map.RecordAsync(cancel)).Serve(name, "map");

    /// <summary>Adds a list of items in an order that people choose, to be injected as <see cref="IReplicatedList{T}"/>.</summary>
    /// <param name="name">What the list is called at this node, as for a map.</param>
    /// <param name="type">As for a map.</param>
    /// <exception cref="ArgumentException">That cannot be a name, or is another collection's.</exception>
    public HhsBuilder AddList<T>(string name, JsonTypeInfo<T>? type = null) where T : notnull =>
        Add<IReplicatedList<T>>(name, objects => new ReplicatedList<T>(name, objects, new(type)), (list, cancel) => list.Items.RecordAsync(cancel))
            .Serve(name, "list");

    /// <summary>Adds a log to which everybody appends items, to be injected as <see cref="IReplicatedLog{T}"/>.</summary>
    /// <param name="name">What the log is called at this node, as for a map.</param>
    /// <param name="type">As for a map.</param>
    /// <exception cref="ArgumentException">That cannot be a name, or is another collection's.</exception>
    public HhsBuilder AddLog<T>(string name, JsonTypeInfo<T>? type = null) where T : notnull =>
        Add<IReplicatedLog<T>>(name, objects => new ReplicatedLog<T>(name, objects, new(type)), (log, cancel) => log.LogAsync(cancel)).Serve(name, "log");

    /// <summary>Adds a map that only its members read, to be injected as <see cref="IReplicatedMap{T}"/>.</summary>
    /// <remarks>
    /// Another device joins it by an invitation, and reads it when it is let in. A host whose store has an open object under the name does not start.
    /// </remarks>
    /// <param name="name">What the map is called at this node, also by <c>hhs</c>. A name that is new there makes a new map.</param>
    /// <param name="type">As for <see cref="AddMap"/>.</param>
    /// <exception cref="ArgumentException">That cannot be a name, or is another collection's.</exception>
    public HhsBuilder AddPrivateMap<T>(string name, JsonTypeInfo<T>? type = null) where T : notnull =>
        Add<IReplicatedMap<T>>(name, objects => new ReplicatedMap<T>(name, objects, new(type), isPrivate: true),
            (map, cancel) => map.RecordAsync(cancel), isPrivate: true);

    /// <summary>Adds a list that only its members read, to be injected as <see cref="IReplicatedList{T}"/>.</summary>
    /// <remarks>
    /// Another device joins it by an invitation, and reads it when it is let in. A host whose store has an open object under the name does not start.
    /// </remarks>
    /// <param name="name">What the list is called at this node, also by <c>hhs</c>. A name that is new there makes a new list.</param>
    /// <param name="type">As for <see cref="AddMap"/>.</param>
    /// <exception cref="ArgumentException">That cannot be a name, or is another collection's.</exception>
    public HhsBuilder AddPrivateList<T>(string name, JsonTypeInfo<T>? type = null) where T : notnull =>
        Add<IReplicatedList<T>>(name, objects => new ReplicatedList<T>(name, objects, new(type), isPrivate: true),
            (list, cancel) => list.Items.RecordAsync(cancel), isPrivate: true);

    /// <summary>Adds a log that only its members read, to be injected as <see cref="IReplicatedLog{T}"/>.</summary>
    /// <remarks>
    /// Another device joins it by an invitation, and reads it when it is let in. A host whose store has an open object under the name does not start.
    /// </remarks>
    /// <param name="name">What the log is called at this node, also by <c>hhs</c>. A name that is new there makes a new log.</param>
    /// <param name="type">As for <see cref="AddMap"/>.</param>
    /// <exception cref="ArgumentException">That cannot be a name, or is another collection's.</exception>
    public HhsBuilder AddPrivateLog<T>(string name, JsonTypeInfo<T>? type = null) where T : notnull =>
        Add<IReplicatedLog<T>>(name, objects => new ReplicatedLog<T>(name, objects, new(type), isPrivate: true),
            (log, cancel) => log.LogAsync(cancel), isPrivate: true);

    /// <summary>Adds a space, whose members change together by transactions, to be injected as <see cref="IReplicatedSpace{T}"/>.</summary>
    /// <remarks>A space cannot be private. A host does not start if its space has a member of another type under one of the names.</remarks>
    /// <typeparam name="T">A class whose constructor takes the members, see <see cref="IReplicatedSpace{T}"/>.</typeparam>
    /// <param name="name">What the space is called at this node, also by <c>hhs</c>. A name that is new there makes a new space.</param>
    /// <param name="types">What a source generator has made for the items (<c>AppJson.Default</c>); null to look at them by reflection.</param>
    /// <exception cref="ArgumentException">That cannot be a name, or is another collection's; or the class declares something other than members.</exception>
    /// <exception cref="HhsException">A map's items have a <c>[Counter]</c>.</exception>
    public HhsBuilder AddSpace<T>(string name, JsonSerializerContext? types = null) where T : class
    {
        var shape = new SpaceShape<T>(types);
        return Register<IReplicatedSpace<T>>(name, Make, OpenAsync, isPrivate: false);

        // A test can have put a space of its own in that place.
        static Task OpenAsync(IReplicatedSpace<T> space, CancellationToken cancel) => (space as ReplicatedSpace<T>)?.OpenAsync(cancel) ?? Task.CompletedTask;

        ReplicatedSpace<T> Make(IServiceProvider services)
        {
            var node = services.GetRequiredService<HostedNode>();
            var objects = services.GetRequiredService<INamedObjects>();
            return new(name, objects, async cancel => (await node.NodeAsync(cancel).ConfigureAwait(false)).PublicKey, shape);
        }
    }

    private HhsBuilder Add<TCollection>(
        string name, Func<INamedObjects, TCollection> make, Func<TCollection, CancellationToken, Task> open, bool isPrivate = false)
        where TCollection : class =>
        Register(name, services => make(services.GetRequiredService<INamedObjects>()), open, isPrivate);

    private HhsBuilder Register<TCollection>(
        string name, Func<IServiceProvider, TCollection> make, Func<TCollection, CancellationToken, Task> open, bool isPrivate) where TCollection : class
    {
        if (LocalNames.WhyNot(name) is { } why) throw new ArgumentException(why, nameof(name));
        var namesakes = Services.Where(service => IsCollection(service) && Accents.AreSame((string)service.ServiceKey!, name));
        if (namesakes.FirstOrDefault(service => service.ServiceType != typeof(TCollection)) is { ServiceType: var other })
        {
            throw new ArgumentException(
                $"'{name}' is a {Describe(other)} already, and cannot be a {Describe(typeof(TCollection))}, too: give one of them another name",
                nameof(name));
        }
        var others = Services.Where(service => !service.IsKeyedService).Select(service => service.ImplementationInstance).OfType<CollectionReaders>();
        if (others.Any(other => Accents.AreSame(other.Name, name) && other.IsPrivate != isPrivate))
            throw new ArgumentException($"'{name}' cannot be both private and not private: give one of them another name", nameof(name));
        Services.AddSingleton(new CollectionReaders(name, isPrivate));
        Services.AddKeyedSingleton(name, (services, _) => make(services));
        Services.AddSingleton(services => services.GetRequiredKeyedService<TCollection>(name));
        Services.AddSingleton(services => new OpenedCollection(cancel => open(services.GetRequiredKeyedService<TCollection>(name), cancel)));
        return this;
    }

    private static bool IsCollection(ServiceDescriptor service) =>
        service is { IsKeyedService: true, ServiceKey: string, ServiceType: { IsGenericType: true } type }
            && Array.IndexOf(Collections, type.GetGenericTypeDefinition()) >= 0;

    private static string Describe(Type collection)
    {
        string kind = collection.Name["IReplicated".Length..collection.Name.IndexOf('`', StringComparison.Ordinal)];
        return $"{kind.ToLowerInvariant()} of {collection.GenericTypeArguments[0].Name}";
    }

    private static readonly Type[] Collections = [typeof(IReplicatedMap<>), typeof(IReplicatedList<>), typeof(IReplicatedLog<>), typeof(IReplicatedSpace<>)];
}

/// <summary>Readers of a collection: members, or whoever knows its id.</summary>
internal sealed record CollectionReaders(string Name, bool IsPrivate);
