using System.Diagnostics;
using Hhs.Actors.Tests;

namespace Hhs.Network.Tests;

/// <summary>A family's devices go on syncing while one of them is off. The delays are printed; <c>RedialTests</c> has their bound, on a virtual clock.</summary>
[Trait("Category", "Long")]
[Trait("Category", "Release")]
public sealed class FamilyTests(ITestOutputHelper output) : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hhs-family-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory(Timeout = Hang.Test)]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task Changes_reach_devices_on_two_networks_through_a_relay_while_laptops_are_switched_off_in_turn(bool isHosting, bool isPrivate)
    {
        Assert.SkipUnless(NetworkHost.WhyNot is null, NetworkHost.WhyNot ?? "");
        using HostsOnOneNetwork east = new(), west = new();
        // The relay's machine is in both homes' networks, and passes on no packets.
        var street = east.Plug("10.80.1.1");
        west.Plug(street, "west", "10.80.2.1");
        street.Inside("addr", "add", "192.0.2.7/32", "dev", "lo");
        await using Device eastLaptop = At(east, "10.80.1.", 2), eastDesktop = At(east, "10.80.1.", 3);
        await using Device westLaptop = At(west, "10.80.2.", 2), westDesktop = At(west, "10.80.2.", 3);
        await using var relay = NetworkCommand.Start(
            street, Path.Combine(_folder, "relay"), ["relay", "--listen", "ws://192.0.2.7:4000", .. isHosting ? [] : (string[])["--blind"]]);
        string[] serve = ["serve", "--lan", isHosting ? "--peer" : "--via", await relay.AfterAsync("listening")];

        await eastLaptop.DoAsync(["create", "set", "shopping", .. isPrivate ? (string[])["--private"] : []]);
        await eastLaptop.StartAsync(serve);
        foreach (var guest in (Device[])[eastDesktop, westDesktop, westLaptop])
        {
            await guest.JoinAsync(await eastLaptop.DoAsync(["share", "shopping", "--no-qr", .. isPrivate ? (string[])["--write"] : [], .. isHosting ? serve[2..] : []]));
            await guest.StartAsync(serve);
        }
        // The east laptop is the only one whom the others know from their invitations.
        if (!isHosting) foreach (var guest in (Device[])[eastDesktop, westDesktop, westLaptop]) await guest.UntilPeersAsync(3);
        await westLaptop.StopAsync();

        for (var (turn, on, off) = (1, westLaptop, eastLaptop); turn <= 2; (turn, on, off) = (turn + 1, off, on))
        {
            await off.StopAsync();
            await on.DoAsync("add", "shopping", $"offline-{turn}");
            await eastDesktop.DoAsync("add", "shopping", $"meanwhile-{turn}");
            await on.StartAsync(serve);
            var since = Stopwatch.StartNew();
            await Task.WhenAll(((Device[])[on, eastDesktop, westDesktop]).Select(device => device.UntilHasAsync($"offline-{turn}", $"meanwhile-{turn}")));
            output.WriteLine($"turn {turn}: all three have both changes after {since.Elapsed.TotalSeconds:0.0} s, with the time that it takes to ask them");
        }
        await eastLaptop.UntilHasAsync("offline-1", "meanwhile-1");

        Device At(HostsOnOneNetwork home, string network, int number)
        {
            var host = home.Plug($"{network}{number}");
            host.Inside("route", "add", "192.0.2.7/32", "via", $"{network}1");
            return new(host, Path.Combine(_folder, $"{network}{number}"));
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Two_invited_devices_on_one_LAN_find_each_other_and_sync_while_the_inviter_is_offline()
    {
        Assert.SkipUnless(NetworkHost.WhyNot is null, NetworkHost.WhyNot ?? "");
        using var home = new HostsOnOneNetwork();
        await using Device ann = At(1), bob = At(2), cid = At(3);
        await ann.DoAsync("create", "set", "shopping");
        await ann.StartAsync("serve");
        string invitation = await ann.DoAsync("share", "shopping", "--no-qr");
        foreach (var guest in (Device[])[bob, cid]) await guest.JoinAsync(invitation);
        await cid.StartAsync("serve");
        await cid.UntilPeersAsync(1);
        await bob.StartAsync("serve");
        await bob.UntilPeersAsync(2);
        await ann.StopAsync();
        await bob.DoAsync("add", "shopping", "milk");
        await cid.UntilHasAsync("milk");

        Device At(int number) => new(home.Plug($"10.80.3.{number}"), Path.Combine(_folder, $"{number}"));
    }

    /// <summary>A host with a data folder, on which <c>hhs serve</c> runs or does not.</summary>
    private sealed class Device : IAsyncDisposable
    {
        private readonly NetworkHost _host;
        private readonly string _data;
        private NetworkCommand? _serving;

        public Device(NetworkHost host, string data)
        {
            (_host, _data) = (host, data);
            host.HasLan = true;
        }

        public Task<string> DoAsync(params string[] command) => NetworkCommand.RunAsync(_host, _data, command);

        public Task<string> JoinAsync(string invitation) =>
            DoAsync("join", invitation.Trim(), "--name", "shopping", "--until-synced", "--timeout", $"{Hang.Wait.TotalSeconds}");

        public async Task StartAsync(params string[] command)
        {
            _serving = NetworkCommand.Start(_host, _data, command);
            await _serving.AfterAsync("discovery");
        }

        public async Task StopAsync()
        {
            if (_serving is { } serving) await serving.DisposeAsync();
            _serving = null;
        }

        // Keys are counted, and not connections: a neighbour can be connected over IPv4 and IPv6 at once.
        public Task UntilPeersAsync(int peers) => Eventually.Holds(async () => KeysIn(await DoAsync("peers")) >= peers, $"{_data} has {peers} peers");

        public Task UntilHasAsync(params string[] elements) => Eventually.Holds(
            async () => await DoAsync("show", "shopping") is var shown && elements.All(element => shown.Contains(element, StringComparison.Ordinal)),
            $"{_data} has {string.Join(", ", elements)}");

        public async ValueTask DisposeAsync() => await StopAsync();

        private static int KeysIn(string lines) => lines.Split('\n').Select(line => line.Split(' ')[0]).Where(word => word.EndsWith('=')).Distinct().Count();
    }
}
