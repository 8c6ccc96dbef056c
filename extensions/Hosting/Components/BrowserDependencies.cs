using System.Collections.Concurrent;
using System.Reflection;
using Hhs.Actors.Collections;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting;

/// <summary>Finds the code of a WebAssembly project that injects the peer or one of its collections. It is thread-safe.</summary>
/// <param name="registered">The server's services, which are complete before the first component is rendered.</param>
internal sealed class BrowserDependencies(IServiceCollection registered)
{
    private readonly ConcurrentDictionary<Type, Type?> _byComponent = new();
    private readonly ConcurrentDictionary<Assembly, bool> _isBrowserCode = new();

    /// <summary>Returns such a service that a component of the browser injects, also through other services of the browser; null if there is none.</summary>
    public Type? FindPeerService(Type component) => _byComponent.GetOrAdd(component, type => Find(type, []));

    private Type? Find(Type type, HashSet<Type> seen)
    {
        if (!seen.Add(type) || !_isBrowserCode.GetOrAdd(type.Assembly, IsBrowserCode)) return null;
        var found = InjectedInto(type).Select(service => IsOfPeer(service) ? service : Find(ImplementationOf(service), seen));
        return found.FirstOrDefault(service => service is not null);
    }

    private Type ImplementationOf(Type service) =>
        registered.LastOrDefault(each => each.ServiceType == service && !each.IsKeyedService)?.ImplementationType ?? service;

    private static IEnumerable<Type> InjectedInto(Type type)
    {
        const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;
        foreach (var parameter in type.GetConstructors().SelectMany(create => create.GetParameters())) yield return parameter.ParameterType;
        for (var part = type; part is not null; part = part.BaseType)
        {
            foreach (var property in part.GetProperties(Declared).Where(each => each.IsDefined(typeof(InjectAttribute)))) yield return property.PropertyType;
        }
    }

    private static bool IsOfPeer(Type service) =>
        service.Assembly == typeof(IReplicatedMap<>).Assembly || service.Assembly.GetName().Name is "Hhs.Peer" or "Hhs.Loop";

    // That is the project that calls AddHhsPeer, or a library that it uses.
    private static bool IsBrowserCode(Assembly assembly) =>
        AppDomain.CurrentDomain.GetAssemblies().Where(IsClient).Any(client => client == assembly || Uses(client, assembly.GetName().Name));

    private static bool IsClient(Assembly assembly) => !assembly.IsDynamic && Uses(assembly, Package) && !Uses(assembly, "Hhs.Hosting");

    private static bool Uses(Assembly assembly, string? name) => assembly.GetReferencedAssemblies().Any(used => used.Name == name);

    public const string Package = "Hhs.Blazor";
}
