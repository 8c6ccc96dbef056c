using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting;

/// <summary>Registers replicated collections for dependency injection. They are opened when the host starts, and sync from then on.</summary>
/// <remarks>
/// To choose between two collections of the same type, inject by name: <c>[FromKeyedServices("archive")] IReplicatedMap&lt;Todo&gt; archive</c>.
/// A name can have only one collection type, because the items of two types would be mixed in one object.
/// </remarks>
public sealed partial class HhsBuilder
{
    internal HhsBuilder(IServiceCollection services) => Services = services;

    /// <summary>The host's services.</summary>
    public IServiceCollection Services { get; }

    /// <summary>Registers a map, injected as <see cref="IReplicatedMap{T}"/>.</summary>
    /// <param name="name">The map's name on this node, which the <c>hhs</c> tool also uses. A new name creates a new map.</param>
    /// <param name="type">The source-generated JSON metadata of the item type, such as <c>AppJson.Default.Todo</c>, or null to use reflection.</param>
    /// <exception cref="ArgumentException">The name is not valid, or another collection has it.</exception>
    public HhsBuilder AddMap<T>(string name, JsonTypeInfo<T>? type = null) where T : notnull =>
        Add<IReplicatedMap<T>>(name, objects => new ReplicatedMap<T>(name, objects, new(type)), (map, cancel) => map.RecordAsync(cancel)).Serve(name, "map");

    /// <summary>Registers a list whose order users choose, injected as <see cref="IReplicatedList{T}"/>.</summary>
    /// <param name="name">The list's name on this node, which the <c>hhs</c> tool also uses. A new name creates a new list.</param>
    /// <param name="type">The source-generated JSON metadata of the item type, or null to use reflection.</param>
    /// <exception cref="ArgumentException">The name is not valid, or another collection has it.</exception>
    public HhsBuilder AddList<T>(string name, JsonTypeInfo<T>? type = null) where T : notnull =>
        Add<IReplicatedList<T>>(name, objects => new ReplicatedList<T>(name, objects, new(type)), (list, cancel) => list.Items.RecordAsync(cancel))
            .Serve(name, "list");

    /// <summary>Registers an append-only log, injected as <see cref="IReplicatedLog{T}"/>.</summary>
    /// <param name="name">The log's name on this node, which the <c>hhs</c> tool also uses. A new name creates a new log.</param>
    /// <param name="type">The source-generated JSON metadata of the item type, or null to use reflection.</param>
    /// <exception cref="ArgumentException">The name is not valid, or another collection has it.</exception>
    public HhsBuilder AddLog<T>(string name, JsonTypeInfo<T>? type = null) where T : notnull =>
        Add<IReplicatedLog<T>>(name, objects => new ReplicatedLog<T>(name, objects, new(type)), (log, cancel) => log.LogAsync(cancel)).Serve(name, "log");

    /// <summary>Registers an end-to-end encrypted map that only its members can read, injected as <see cref="IReplicatedMap{T}"/>.</summary>
    /// <remarks>
    /// Another device joins the map by an invitation, and can read it once that device is a member.
    /// The host does not start if its store has an unencrypted object with this name.
    /// </remarks>
    /// <param name="name">The map's name on this node, which the <c>hhs</c> tool also uses. A new name creates a new map.</param>
    /// <param name="type">The source-generated JSON metadata of the item type, or null to use reflection.</param>
    /// <exception cref="ArgumentException">The name is not valid, or another collection has it.</exception>
    public HhsBuilder AddPrivateMap<T>(string name, JsonTypeInfo<T>? type = null) where T : notnull =>
        Add<IReplicatedMap<T>>(name, objects => new ReplicatedMap<T>(name, objects, new(type), isPrivate: true),
            (map, cancel) => map.RecordAsync(cancel), isPrivate: true);

    /// <summary>Registers an end-to-end encrypted list that only its members can read, injected as <see cref="IReplicatedList{T}"/>.</summary>
    /// <remarks>
    /// Another device joins the list by an invitation, and can read it once that device is a member.
    /// The host does not start if its store has an unencrypted object with this name.
    /// </remarks>
    /// <param name="name">The list's name on this node, which the <c>hhs</c> tool also uses. A new name creates a new list.</param>
    /// <param name="type">The source-generated JSON metadata of the item type, or null to use reflection.</param>
    /// <exception cref="ArgumentException">The name is not valid, or another collection has it.</exception>
    public HhsBuilder AddPrivateList<T>(string name, JsonTypeInfo<T>? type = null) where T : notnull =>
        Add<IReplicatedList<T>>(name, objects => new ReplicatedList<T>(name, objects, new(type), isPrivate: true),
            (list, cancel) => list.Items.RecordAsync(cancel), isPrivate: true);

    /// <summary>Registers an end-to-end encrypted log that only its members can read, injected as <see cref="IReplicatedLog{T}"/>.</summary>
    /// <remarks>
    /// Another device joins the log by an invitation, and can read it once that device is a member.
    /// The host does not start if its store has an unencrypted object with this name.
    /// </remarks>
    /// <param name="name">The log's name on this node, which the <c>hhs</c> tool also uses. A new name creates a new log.</param>
    /// <param name="type">The source-generated JSON metadata of the item type, or null to use reflection.</param>
    /// <exception cref="ArgumentException">The name is not valid, or another collection has it.</exception>
    public HhsBuilder AddPrivateLog<T>(string name, JsonTypeInfo<T>? type = null) where T : notnull =>
        Add<IReplicatedLog<T>>(name, objects => new ReplicatedLog<T>(name, objects, new(type), isPrivate: true),
            (log, cancel) => log.LogAsync(cancel), isPrivate: true);

    /// <summary>Registers a space, which is a group of objects that transactions change together, injected as <see cref="IReplicatedSpace{T}"/>.</summary>
    /// <remarks>
    /// A space cannot be private. The host does not start if the stored space has an object of another type under one of the declared names.
    /// </remarks>
    /// <typeparam name="T">A class whose constructor takes the objects of the space. See <see cref="IReplicatedSpace{T}"/>.</typeparam>
    /// <param name="name">The space's name on this node, which the <c>hhs</c> tool also uses. A new name creates a new space.</param>
    /// <param name="types">The source-generated JSON metadata of the item types, such as <c>AppJson.Default</c>, or null to use reflection.</param>
    /// <exception cref="ArgumentException">
    /// The name is not valid, or another collection has it, or the class declares something that is not an object of a space.
    /// </exception>
    /// <exception cref="HhsException">The items of a map have a <c>[Counter]</c> property.</exception>
    public HhsBuilder AddSpace<T>(string name, JsonSerializerContext? types = null) where T : class
    {
        var shape = new SpaceShape<T>(types);
        return Register<IReplicatedSpace<T>>(name, Make, OpenAsync, isPrivate: false);

        // A test may have replaced the space with its own implementation.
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

/// <summary>Records whether a registered collection is private, so that one name cannot be registered as both private and not private.</summary>
internal sealed record CollectionReaders(string Name, bool IsPrivate);
