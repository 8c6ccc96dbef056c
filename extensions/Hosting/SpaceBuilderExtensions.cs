using System.Text.Json.Serialization;
using Hhs.Actors;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Hosting;
using Hhs.Replicas;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Registers spaces for logged-in users. Source: docs/server/transactions.md.</summary>
public static class SpaceBuilderExtensions
{
    /// <summary>
    /// Registers a family of spaces, injected as <see cref="IReplicatedSpaces{T}"/>. A space is a set of objects that transactions change together.
    /// The server makes each user's transaction final, or rejects it as a whole. A following <c>Check</c> takes a <see cref="SpaceChange{T}"/>.
    /// </summary>
    /// <typeparam name="T">A class whose constructor takes the objects of each space. See <see cref="IReplicatedSpace{T}"/>.</typeparam>
    /// <param name="hhs">The builder.</param>
    /// <param name="family">The prefix of the spaces' names, such as <c>shops</c> for <c>shops/a</c>.</param>
    /// <param name="types">The source-generated JSON metadata of the item types, or null to use reflection. Properties are in camelCase by default.</param>
    /// <exception cref="ArgumentException">
    /// The prefix is not a valid name, or it overlaps with another name, or the class declares something that is not an object of a space.
    /// </exception>
    /// <exception cref="HhsException">The items of a map have a <c>[Counter]</c> property.</exception>
    public static HhsBuilder AddSpaces<T>(this HhsBuilder hhs, string family, JsonSerializerContext? types = null) where T : class
    {
        ArgumentNullException.ThrowIfNull(hhs);
        var shape = new SpaceShape<T>(types, isServed: true);
        var served = new ServedName(family, ServedSpace.Kind, IsFamily: true)
        {
            // The server evaluates preconditions and writes seals even if the app adds no check.
            Rule = new(family, new SpaceChangeReader<T>(shape, options: null), check: null),
            CreateReader = options => new SpaceChangeReader<T>(shape, options),
            Prepare = space => shape.AddMissingAsync(new(space, null), default),
        };
        return hhs.AddFamily<IReplicatedSpaces<T>>(served, (host, objects) => new SpaceFamily<T>(family, host, name =>
            new NodeSpace<T>(name, objects, async cancel => (await host.NodeAsync(cancel).ConfigureAwait(false)).PublicKey, shape)));
    }

    private sealed class SpaceFamily<T>(string family, HostedNode host, Func<string, IReplicatedSpace<T>> create)
        : CollectionFamily<IReplicatedSpace<T>>(family, host, create), IReplicatedSpaces<T> where T : class;
}
