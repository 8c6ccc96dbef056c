using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Protocols.Invitation;

namespace Hhs.Peer;

// Collections of an app's own types. They return at once, since an app's start cannot wait.
public sealed partial class HhsPeer : INamedObjects
{
    private readonly ConcurrentDictionary<string, string> _ofServer = new(StringComparer.Ordinal);   // by name: its kind

    /// <summary>The map with a name. Its first use opens it, or creates it. Keep it: one map keeps the order of its calls.</summary>
    /// <param name="name">Its name on this device, or at the <see cref="Server"/>.</param>
    /// <param name="type">The metadata of a source generator, such as <c>AppJson.Default.Todo</c>.</param>
    /// <param name="isPrivate">Whether only its members read it. Your other devices find it by the name.</param>
    public IReplicatedMap<T> Map<T>(string name, JsonTypeInfo<T> type, bool isPrivate = false) where T : notnull =>
        new ReplicatedMap<T>(name, this, FormatOf(name, "map", type, isPrivate), isPrivate);

    /// <summary>The list with a name.</summary>
    /// <inheritdoc cref="Map" path="/param"/>
    public IReplicatedList<T> List<T>(string name, JsonTypeInfo<T> type, bool isPrivate = false) where T : notnull =>
        new ReplicatedList<T>(name, this, FormatOf(name, "list", type, isPrivate), isPrivate);

    /// <summary>The log with a name.</summary>
    /// <inheritdoc cref="Map" path="/param"/>
    public IReplicatedLog<T> Log<T>(string name, JsonTypeInfo<T> type, bool isPrivate = false) where T : notnull =>
        new ReplicatedLog<T>(name, this, FormatOf(name, "log", type, isPrivate), isPrivate);

    /// <summary>The space with a name, whose members a class declares. Source: docs/shop.md.</summary>
    [RequiresUnreferencedCode(SpaceShape.NeedsReflection), RequiresDynamicCode(SpaceShape.NeedsReflection)]
    public async Task<IReplicatedSpace<T>> SpaceAsync<T>(string name, JsonSerializerContext? types = null, CancellationToken cancel = default) where T : class
    {
        var space = new ReplicatedSpace<T>(name, await DeviceAsync(cancel).ConfigureAwait(false), _ => Task.FromResult(PublicKey), new(types));
        await space.OpenAsync(cancel).ConfigureAwait(false);
        return space;
    }

    async Task<NamedTarget> INamedObjects.OpenAsync(string name, Func<string, Literal.Map> create, bool isPrivate, CancellationToken cancel)
    {
        var peer = await OpenedForUserAsync(cancel).ConfigureAwait(false);
        if (!isPrivate && _ofServer.ContainsKey(name)) await FetchAsync(peer, name, cancel).ConfigureAwait(false);
        return await peer.Device.OpenAsync(name, create, isPrivate, cancel).ConfigureAwait(false);
    }

    Task<ObjectHandle> INamedObjects.JoinAsync(ObjectInvitation invitation, string? name, string? part, CancellationToken cancel) =>
        Opened.Device.JoinAsync(invitation, NotOfServer(name), part, cancel);

    Task INamedObjects.JoinWithItemsAsync(ObjectInvitation invitation, string name, CancellationToken cancel) =>
        Opened.Device.JoinWithItemsAsync(invitation, NotOfServer(name)!, cancel);

    private ItemSerializer<T> FormatOf<T>(string name, string kind, JsonTypeInfo<T> type, bool isPrivate) where T : notnull
    {
        ArgumentNullException.ThrowIfNull(type);
        return new(IsOfServer(name, kind, isPrivate) ? ItemOptions.ForWeb(type) : type);
    }

    // It is noted, so that SyncAsync fetches it before its first use.
    private bool IsOfServer(string name, string kind, bool isPrivate)
    {
        if (LocalNames.WhyNot(Given.NotNull(name)) is { } why) throw new ArgumentException(why, nameof(name));
        if (Server is not null && !isPrivate) _ofServer[name] = kind;
        return Server is not null && !isPrivate;
    }

    private string? NotOfServer(string? name) => name is not null && _ofServer.ContainsKey(name)
        ? throw new HhsException(new(RejectCode.InvalidOperation, $"'{name}' is the server's, and takes no invitation: join with a private collection"))
        : name;
}
