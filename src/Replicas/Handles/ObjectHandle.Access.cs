using System.Runtime.CompilerServices;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;

namespace Hhs.Actors.Node;

// What this device may do in a private object. Source: docs/protocol/private.md.
public sealed partial class ObjectHandle
{
    // Whether answers leave out what is only here.
    private bool IsAsMembersSee { get; init; }

    /// <summary>The status as it is now, and again whenever <see cref="ObjectProtocol.Status.Access"/> has changed, until cancelled.</summary>
    /// <remarks>A removal is no change of the contents: those stay as they were. So this is where an app hears of it.</remarks>
    /// <param name="cancel">Ends it.</param>
    /// <exception cref="HhsException">The object has stopped, or it moves to another node: subscribe again.</exception>
    public async IAsyncEnumerable<ObjectProtocol.Status> AccessChangesAsync([EnumeratorCancellation] CancellationToken cancel = default)
    {
        await WhenHereAsync(cancel).ConfigureAwait(false);
        await CheckPrivateAsync(cancel).ConfigureAwait(false);
        var news = new ObjectMessages.Something();
        ObjectProtocol.Status? told = null;
        await foreach (object _ in RootHandle.SubscribeAsync<object>(news, new ObjectMessages.Since(news, Position.Empty), cancel).ConfigureAwait(false))
        {
            var now = await StatusAsync(cancel).ConfigureAwait(false);
            if (told is null || (told.Access, told.EndedBy, told.OnlyHere) != (now.Access, now.EndedBy, now.OnlyHere)) yield return told = now;
        }
    }

    /// <summary>The root object without the changes that are only here.</summary>
    internal ObjectHandle AsMembersSee() => new(_host, Root) { TypeId = TypeId, IsAsMembersSee = true };
}
