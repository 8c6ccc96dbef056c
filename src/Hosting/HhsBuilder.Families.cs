using System.Text.Json.Serialization.Metadata;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting;

// Families of collections, which logged-in users open as FAMILY/KEY. Source: docs/login.md.
public sealed partial class HhsBuilder
{
    /// <summary>Registers a family of maps, injected as <see cref="IReplicatedMaps{T}"/>. Properties are stored in camelCase by default.</summary>
    /// <param name="family">The prefix of the collections' names, such as <c>boards</c> for <c>boards/a</c>.</param>
    /// <param name="type">The source-generated JSON metadata of the item type, or null to use reflection.</param>
    /// <exception cref="ArgumentException">The prefix is not a valid name, or it overlaps with the name of another collection.</exception>
    public HhsBuilder AddMaps<T>(string family, JsonTypeInfo<T>? type = null) where T : notnull => AddFamily<IReplicatedMaps<T>>(
        family, "map", (host, objects) => new Maps<T>(family, host, name => new ReplicatedMap<T>(name, objects, new(ItemOptions.ForWeb(type)))));

    /// <summary>Registers a family of lists, injected as <see cref="IReplicatedLists{T}"/>.</summary>
    /// <inheritdoc cref="AddMaps"/>
    public HhsBuilder AddLists<T>(string family, JsonTypeInfo<T>? type = null) where T : notnull => AddFamily<IReplicatedLists<T>>(
        family, "list", (host, objects) => new Lists<T>(family, host, name => new ReplicatedList<T>(name, objects, new(ItemOptions.ForWeb(type)))));

    /// <summary>Registers a family of logs, injected as <see cref="IReplicatedLogs{T}"/>.</summary>
    /// <inheritdoc cref="AddMaps"/>
    public HhsBuilder AddLogs<T>(string family, JsonTypeInfo<T>? type = null) where T : notnull => AddFamily<IReplicatedLogs<T>>(
        family, "log", (host, objects) => new Logs<T>(family, host, name => new ReplicatedLog<T>(name, objects, new(ItemOptions.ForWeb(type)))));

    /// <summary>Registers a family of shared texts, injected as <see cref="IReplicatedTexts"/>. Web pages open each text as <c>FAMILY/KEY</c>.</summary>
    public HhsBuilder AddTexts(string family) => AddFamily<IReplicatedTexts>(family, "text", (host, objects) => new Texts(family, host, objects));

    private HhsBuilder AddFamily<TFamily>(string family, string kind, Func<HostedNode, INamedObjects, TFamily> make) where TFamily : class
    {
        if (LocalNames.WhyNot(family) is { } why) throw new ArgumentException(why, nameof(family));
        Serve(family, kind, isFamily: true);
        Services.AddKeyedSingleton(family, (services, _) => make(services.GetRequiredService<HostedNode>(), services.GetRequiredService<INamedObjects>()));
        Services.AddSingleton(services => services.GetRequiredKeyedService<TFamily>(family));
        return this;
    }

    private HhsBuilder Serve(string name, string kind, bool isFamily = false)
    {
        var served = new ServedName(Accents.Composed(name), kind, isFamily);
        var others = Services.Where(service => !service.IsKeyedService).Select(service => service.ImplementationInstance).OfType<ServedName>();
        if (others.FirstOrDefault(other => Overlaps(served, other) || Overlaps(other, served)) is { } taken)
            throw new ArgumentException($"'{name}' overlaps with '{taken.Name}': give one of them another name", nameof(name));
        Services.AddSingleton(served);
        return this;

        static bool Overlaps(ServedName family, ServedName other) => family.IsFamily && family.Covers(other.IsFamily ? $"{other.Name}/x" : other.Name);
    }
}
