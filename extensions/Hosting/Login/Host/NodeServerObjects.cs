using Hhs.Actors.Journal;
using Hhs.Actors.Node;

namespace Hhs.Hosting;

/// <summary>The store and the objects of a node.</summary>
internal class NodeServerObjects(HhsNode node) : IServerObjects
{
    public IJournal Journal => node.Journal;

    public SecretKey Identity => node.Identity;

    protected HhsNode Node => node;

    public Task<ObjectHandle> OpenAsync(ContentHash id) => node.OpenAsync(id);
}
