using System.Text.Json;
using Hhs.Actors.Tests;
using Hhs.Hosting.Tests.Stress;

namespace Hhs.Node.Tests.Commands.Spaces;

/// <summary>Ann's space with rules and her running node. Guests reach its relay through a port that a test can cut off.</summary>
internal sealed class RelayedTown : IAsyncDisposable
{
    private readonly DataFolder _relayFolder = new();
    private readonly PortForwarder _router = new();
    private InProcess.Ongoing? _relay, _serving;
    private string _address = "";

    public DataFolder Ann { get; } = new();

    /// <summary>The app's link, which admits one guest.</summary>
    public string Link { get; private set; } = "";

    public string Secret => Link.Split("hhs:")[1];

    public async Task StartAsync(string map = "People")
    {
        _relay = _relayFolder.StartHere("relay", "--listen", "ws://127.0.0.1:0", "--json");
        _address = JsonElement.Parse(await _relay.LineWithAsync("listening")).GetProperty("addresses")[0].GetString()!;
        Connect();
        string rules = $$"""{ "maps": { "{{map}}": { "fields": { "name": "string" }, "add": {} }, "Notes": { "fields": {}, "add": {} } } }""";
        await RunAsync("create", "space", "town", "--rules", Ann.Write("rules.json", rules));
        _serving = Ann.StartHere("serve", "--peer", _address);
        await _serving.LineWithAsync("1 peers");
        string invitation = await RunAsync("share", "town", "--write", "--peer", $"{_address.Split('@')[0]}@ws://127.0.0.1:{_router.Port}");
        Link = $"http://127.0.0.1/town/#join={invitation.Trim()}";
    }

    public void Connect() => _router.ForwardTo(new Uri(_address.Split('@')[1]).Port);

    public void Disconnect() => _router.ForwardTo(0);

    public async Task<string> RunAsync(params string[] arguments)
    {
        var outcome = await Ann.HhsAsync(arguments);
        Assert.True(outcome.Code == 0, outcome.Errors);
        return outcome.Output;
    }

    public async Task<string> WriteAsync(string key) => (await AskAsync("entry", "tx", "town", "--do", $"Notes put {key} {{}}")).GetString()!;

    public async Task<bool> IsFinalAsync(string entry) => (await AskAsync("final", "explain", "town", entry)).GetBoolean();

    public Task WhenFinalAsync(string entry) => Eventually.Holds(() => IsFinalAsync(entry), "the note is final");

    public async Task AppointAsync(params string[] options)
    {
        string words = (await AskAsync("words", "id", "--words")).GetString()!;
        var outcome = await LostDeviceCommandTests.TypeAsync(Ann, words, ["seal", "town", "--appoint", .. options]);
        Assert.True(outcome.Code == 0, outcome.Errors);
    }

    public async ValueTask DisposeAsync()
    {
        if (_serving is not null) await _serving.DisposeAsync();
        if (_relay is not null) await _relay.DisposeAsync();
        _router.Dispose();
        _relayFolder.Dispose();
        Ann.Dispose();
    }

    private async Task<JsonElement> AskAsync(string property, params string[] arguments) =>
        JsonElement.Parse(await RunAsync([.. arguments, "--json"])).GetProperty(property);
}
