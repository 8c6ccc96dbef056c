using System.Text.Json.Serialization;
using Hhs.Actors.Collections;

namespace Hhs.Actors.Node;

// Spaces as classes of their members, by names that are this node's.
public sealed partial class HhsNode
{
    /// <summary>A space with the members that a class declares. A name that is new here makes a new space, which others join by an invitation.</summary>
    /// <typeparam name="T">A class whose constructor takes the members, see <see cref="IReplicatedSpace{T}"/>.</typeparam>
    /// <param name="name">What the space is called at this node, also by <c>hhs</c>.</param>
    /// <param name="types">What a source generator has made for the items (<c>AppJson.Default</c>); null to look at them by reflection.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="ArgumentException">The class declares no members, or something else among them.</exception>
    /// <exception cref="HhsException">The name, or that of a member, belongs to another type; or a map's items have a <c>[Counter]</c>.</exception>
    public async Task<IReplicatedSpace<T>> SpaceAsync<T>(string name, JsonSerializerContext? types = null, CancellationToken cancel = default) where T : class
    {
        var space = new ReplicatedSpace<T>(name, _named, _ => Task.FromResult(PublicKey), new(types));
        await space.OpenAsync(cancel).ConfigureAwait(false);
        return space;
    }
}
