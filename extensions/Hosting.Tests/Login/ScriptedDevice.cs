using Hhs.Login;

namespace Hhs.Hosting.Tests.Login;

/// <summary>A connected device that ignores the server's responses, so that a test can send login messages and read the responses in order.</summary>
internal sealed class ScriptedDevice(UserDevice device) : IAsyncDisposable
{
    private int _read;

    public static async Task<ScriptedDevice> ConnectAsync(TeamServer server, string user)
    {
        var device = await UserDevice.LogInAsync(server, user, configure: created => created.Incoming = message => message as LoginMessage.Welcome);
        var scripted = new ScriptedDevice(device);
        await scripted.NextAsync<LoginMessage.Welcome>();
        await Eventually.Holds(() => device.Peer.Peers is [{ IsConnected: true }], "connected");
        return scripted;
    }

    public Task SendAsync(LoginMessage message) => device.SendAsync(message);

    /// <summary>Requests a collection, as a device with a copy of the given generation or without one, and returns the first response.</summary>
    public async Task<T> OpenAsync<T>(string name = "boards/a", long? copy = null)
    {
        await SendAsync(new LoginMessage.Open(name) { Copy = copy is { } generation ? new(generation, HasGrant: false, []) : null });
        return await NextAsync<T>();
    }

    /// <summary>Waits for the server's next message, and asserts its type.</summary>
    public async Task<T> NextAsync<T>()
    {
        await Eventually.Holds(() => device.Heard.Count > _read, typeof(T).Name);
        var next = device.Heard.ElementAt(_read++);
        // A record follows each move, and only the tests of a restore need it.
        return next is LoginMessage.GenerationRecord ? await NextAsync<T>() : Assert.IsType<T>(next);
    }

    /// <summary>Asserts that the server has sent nothing else before its response to a further request.</summary>
    public async Task AssertSilentAsync()
    {
        // The request has a wrong proof, so it leaves nothing open.
        await SendAsync(new LoginMessage.Open("probe", device.Peer.Identity.PublicKey, new('0', 128)));
        Assert.Equal("probe", (await NextAsync<LoginMessage.Trouble>()).Name);
    }

    public ValueTask DisposeAsync() => device.DisposeAsync();
}
