using System.Text.RegularExpressions;
using Hhs.Loop;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Calls;

public sealed partial class CallTableTests
{
    [Fact]
    public void The_JavaScript_client_makes_exactly_the_calls_that_the_CSharp_call_table_defines()
    {
        string[] modules = ["attachments", "binding", "family", "group", "hhs", "local-user", "login", "map", "objects", "presence", "push", "undo"];
        string script = string.Concat(modules.Select(name => File.ReadAllText(Checkout.At($"src/Tab/wwwroot/{name}.js"))));
        string[] called = [.. CallName().Matches(script).Select(match => match.Groups[1].Value).Where(name => !name.EndsWith(".js", StringComparison.Ordinal)).Distinct().Order(StringComparer.Ordinal)];
        string[] answeredByWorkerScript = ["login.token"];
        Assert.Equal(CallTable.All.Select(call => call.Name).Concat(answeredByWorkerScript).Order(StringComparer.Ordinal), called);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Calls_marked_as_idempotent_write_no_entry()
    {
        var idempotent = CallTable.All.Where(call => call.IsIdempotent).Select(call => call.Name).ToHashSet(StringComparer.Ordinal);
        await using var tab = new LoopPeer(new MemoryJournal(), _ => throw new IOException("nobody is there"));
        var objects = await RandomCalls.OpenAsync(tab);
        int repeated = 0;
        foreach (var (type, call, arguments) in RandomCalls.Of(seed: 7, count: 400))
        {
            string before = await RandomCalls.DoAsync(tab, objects[type], "object.log", "{}");
            await RandomCalls.DoAsync(tab, objects[type], call, arguments);
            if (!idempotent.Contains(call)) continue;
            Assert.Equal((call, before), (call, await RandomCalls.DoAsync(tab, objects[type], "object.log", "{}")));
            repeated++;
        }
        Assert.True(repeated > 50, "most types have a call that only reads");
    }

    [GeneratedRegex("'([a-z]+\\.[A-Za-z]+)'")]
    private static partial Regex CallName();
}
