using Akka.Event;
using Hhs.Actors.Node;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using LogLevel = Microsoft.Extensions.Logging.LogLevel;

namespace Hhs.Hosting.Tests;

/// <summary>What a node has to say goes where the host's log goes.</summary>
public sealed class LogTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task The_host_logs_the_nodes_address()
    {
        using var host = await TestHost.StartAsync(("listen", "ws://127.0.0.1:0"));
        var node = host.Services.GetRequiredService<HhsNode>();
        var lines = host.Services.GetRequiredService<HostLog>().Lines;
        Assert.Contains(lines, line => line.Level == LogLevel.Information && line.Text.Contains($"{node.Peers.Listening[0]}", StringComparison.Ordinal));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Information_messages_of_the_node_are_logged_only_if_a_log_filter_enables_them(bool isAsked)
    {
        var builder = TestHost.Builder();
        if (isAsked) builder.Logging.AddFilter("Hhs.Actors", LogLevel.Information);
        using var host = builder.Build();
        await host.StartAsync();
        var events = host.Services.GetRequiredService<HhsNode>().System.EventStream;
        events.Publish(new Info("mesh", typeof(HhsNode), "a peer has gone"));
        events.Publish(new Warning("mesh", typeof(HhsNode), "a disk is full"));
        var log = host.Services.GetRequiredService<HostLog>();
        await Eventually.Holds(() => log.Lines.Contains((typeof(HhsNode).FullName!, LogLevel.Warning, "a disk is full")), "the warning");
        Assert.Equal(isAsked, log.Lines.Any(line => line.Text == "a peer has gone"));
    }
}
