using Hhs.Actors.Collections;
using Hhs.Actors.Tests.Samples;
using Hhs.Model.Types;
using Hhs.Peer;
using Microsoft.AspNetCore.Components;
using Microsoft.JSInterop;

namespace Hhs.BlazorLab;

/// <summary>The page's peer, and the calls that most tests need. A test can call each <c>[JSInvokable]</c> method of this app by its name.</summary>
/// <remarks>
/// The page's query sets the peer's options: <c>server</c>, <c>peer</c>, <c>folder</c>, <c>requireLogin</c> and <c>verifyAll</c>.
/// The token is the item <c>token</c> of localStorage. The store opens at the first call.
/// </remarks>
public static class Lab
{
    private static readonly Dictionary<string, IReplicatedMap<Todo>> Maps = [];
    private static readonly List<string> Warned = [];

    public static HhsPeer Peer { get; private set; } = null!;

    public static HhsPeer CreatePeer(IServiceProvider services)
    {
        var script = (IJSInProcessRuntime)services.GetRequiredService<IJSRuntime>();
        var options = new Uri(services.GetRequiredService<NavigationManager>().Uri).Query.TrimStart('?').Split('&')
            .Select(option => option.Split('=', 2)).ToDictionary(option => option[0], option => Uri.UnescapeDataString(option[^1]));
        return Peer = new()
        {
            Folder = options.GetValueOrDefault("folder", "lab"),
            Server = options.TryGetValue("server", out string? server) ? new(server) : null,
            Peers = options.TryGetValue("peer", out string? peer) ? [peer] : [],
            Token = _ => Task.FromResult(script.Invoke<string?>("localStorage.getItem", "token")),
            RequireLogin = options.ContainsKey("requireLogin"),
            VerifyAllSignatures = options.ContainsKey("verifyAll"),
            Types = TypeRegistry.BuiltIn.With(new PollType()),
            Warn = Warned.Add,
        };
    }

    /// <summary>Returns the same instance for a name each time. A name that begins with "private" is end-to-end encrypted.</summary>
    public static IReplicatedMap<Todo> Map(string name) => Maps.TryGetValue(name, out var map)
        ? map
        : Maps[name] = Peer.Map(name, LabJson.Default.Todo, isPrivate: name.StartsWith("private", StringComparison.Ordinal));

    /// <summary>Opens the store, and returns the device's key id.</summary>
    [JSInvokable]
    public static async Task<string> Open()
    {
        await Peer.OpenAsync();
        return $"{Peer.KeyId}";
    }

    /// <summary>Writes an item whose key is its text.</summary>
    [JSInvokable]
    public static Task Put(string name, string text) => Map(name).PutAsync(text, new(text));

    /// <summary>Returns the texts of a map in order, with commas between them.</summary>
    [JSInvokable]
    public static async Task<string> Texts(string name) =>
        string.Join(',', (await Map(name).ToDictionaryAsync()).Values.Select(todo => todo.Text).Order(StringComparer.Ordinal));

    [JSInvokable]
    public static Task<bool> Sync() => Peer.SyncAsync(TimeSpan.FromMinutes(5));

    /// <summary>Returns the status of the sync, the number of unsaved writes and the trouble, such as "Offline 1 you are offline".</summary>
    [JSInvokable]
    public static async Task<string> State()
    {
        await foreach (var state in Peer.StoreSyncStatesAsync()) return $"{state.Status} {state.Unsaved} {state.Trouble}".TrimEnd();
        return "";
    }

    [JSInvokable]
    public static Task SignOut(bool lose) => Peer.SignOutAsync(lose);

    [JSInvokable]
    public static string Warnings() => string.Join('\n', Warned);
}
