using System.Globalization;
using System.Reflection;
using System.Text.RegularExpressions;
using Hhs.Actors.Tests;
using Hhs.Browser.Tests.Chromium;
using static Hhs.Repository.Tests.Repository;

namespace Hhs.Packages.Tests;

/// <summary>The way of docs/platforms/devices.md: the template of samples/Desktop is published by NativeAOT.</summary>
[Collection(Packed.Collection)]
[Trait("Category", "Long")]
[Trait("Category", "Release")]
public sealed class DesktopSampleTests(Packed packed, SharedChromium chromium)
{
    [Fact(Timeout = Hang.Test)]
    public async Task Two_NativeAOT_desktop_apps_and_a_web_page_share_an_encrypted_list_through_a_relay()
    {
        Assert.SkipUnless(File.Exists("/usr/bin/clang") || File.Exists("/usr/bin/gcc"), "NativeAOT needs clang or gcc");
        Assert.SkipWhen(SharedChromium.Executable is null, "no Chromium is installed");
        Assert.SkipWhen(Site.Folder is null, "the tab's files are not built: dotnet publish src/Tab -c Release -o artifacts/tab");
        await PublishAsync();
        await using var site = await Site.StartAsync();
        await using var server = StartRelay(site.Origin);
        string relay = "";
        await Eventually.Holds(() => (relay = Regex.Match(server.Output, @"\S+@ws://127\.0\.0\.1:\d+(?=\s)").Value).Length > 0, "the relay's address");

        await using var ann = Open("ann", relay);
        await ann.DoAsync("add bread", now => now.Rows == "bread" && now.Connection == "Online");
        await using (var twice = Open("ann", relay)) await twice.ShowsAsync(now => now.Message.Contains("in use", StringComparison.Ordinal));

        string invitation = (await ann.AskAsync("invite")).Invitation;
        await using (var bob = Open("bob", relay))
        {
            await bob.DoAsync("add milk", now => now.Rows == "milk");
            Assert.StartsWith("that is no invitation", (await bob.AskAsync($"join {invitation[..^4]}")).Message, StringComparison.Ordinal);
            Assert.Equal("Joined.", (await bob.AskAsync($"join {invitation}")).Message);
            await ann.ShowsAsync(now => now.Rows == "bread, milk");
            await ann.DoAsync("select bread", now => now.Rows == ">bread, milk");
            await bob.ShowsAsync(now => now.Rows == "bread, milk");
            await bob.DoAsync("tick bread", now => now.Rows == "x bread, milk");
            await ann.ShowsAsync(now => now.Rows == ">x bread, milk");
        }   // killed

        await using (var eve = Open("eve", relay))
        {
            var refused = await eve.AskAsync($"join {invitation}");
            Assert.Contains("not open any more", refused.Message, StringComparison.Ordinal);
            Assert.Empty(refused.Rows);
        }

        await using var browser = await chromium.NewContextAsync();
        var page = await browser.NewPageAsync();
        page.DefaultTimeout = (int)Hang.Wait.TotalMilliseconds;
        await page.GoToAsync(new Uri(site.Address, "blank.html").ToString());
        await page.EvaluateFunctionAsync("""
            async (relay, invitation) => {
              const hhs = await (await import('./hhs.js')).open({ peers: [relay] });
              const todos = await hhs.list('todos', { private: true, invitation });
              for await (const _ of todos.changes({ all: true })) {
                const [bread, milk] = await todos.all();
                if (bread?.done && milk?.text === 'milk') break;
              }
              await todos.insert(2, { text: 'tea', done: false });
            }
            """, relay, (await ann.AskAsync("invite")).Invitation);
        await ann.ShowsAsync(now => now.Rows == ">x bread, milk, tea");
        await ann.DoAsync("remove milk", now => now.Rows == ">x bread, tea");
        Assert.StartsWith("Synced", (await ann.AskAsync("sync")).Message, StringComparison.Ordinal);
        string phrase = (await ann.AskAsync("phrase")).Message.Split(": ")[1];
        Assert.Contains("deleted", (await ann.AskAsync("forget")).Message, StringComparison.Ordinal);
        Assert.Equal(0, await ann.CloseAsync());
        await page.CloseAsync();

        await using (var newPhone = Open("ann2", relay))
        {
            await newPhone.AskAsync($"restore {phrase}");
            await newPhone.ShowsAsync(now => now.Rows == "x bread, tea");
        }

        // Only the relay is left to tell Bob.
        await using var again = Open("bob", relay);
        await again.ShowsAsync(now => now.Rows == "x bread, tea");
        await server.StopAsync();
        await again.DoAsync("add jam", now => now.Rows == "x bread, tea, jam" && now.Connection.StartsWith("Offline", StringComparison.Ordinal));
    }

    private async Task PublishAsync()
    {
        const string Name = "Hhs.Samples.Desktop";
        var outside = packed.Outside;
        await packed.NewAsync("hhs-desktop", Name);
        outside.Write($"{Name}/Program.cs", File.ReadAllText(outside.At($"{Name}/Program.cs")).Replace("UsePlatformDetect()", DesktopRobot.Platform, StringComparison.Ordinal));
        outside.Write($"{Name}/Robot.cs", DesktopRobot.Source);
        // Avalonia.Headless must have the version of the other packages, and not every feed has a newer one.
        outside.Write($"{Name}/Directory.Build.targets", """
            <Project>
              <ItemGroup>
                <PackageReference Include="Avalonia.Headless" />
                <PackageReference Update="Avalonia.Desktop;Avalonia.Fonts.Inter;Avalonia.Headless;Avalonia.Themes.Fluent" Version="12.1.6" />
              </ItemGroup>
            </Project>
            """);
        // NativeAOT of .NET 11.0.0 cannot link any program if the path of its own package has a space.
        using var packages = new Outside("hhs-packages-");
        // Optimizing takes time, and finds no other warnings.
        string said = await outside.DotnetAsync(Name, "publish", "-o", outside.At("apps/Desktop"), $"-p:RestorePackagesPath={packages.Path}",
            "-p:Optimize=false", "-p:DebugType=none", "-p:UseSharedCompilation=false");
        Assert.DoesNotContain(": warning", said, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFiles(outside.At("apps/Desktop"), "*.dll"));
    }

    private SampleApp StartRelay(string origin)
    {
        string configuration = typeof(Packed).Assembly.GetCustomAttribute<AssemblyConfigurationAttribute>()!.Configuration;
        packed.Outside.Write("desktop/page.conf", $"hhs.transport.origins = [\"{origin}\"]");
        return new(packed.Outside.Start(At($"src/Node/bin/{configuration}/net11.0/hhs"), packed.Outside.At("desktop"),
            "relay", "--data", "relay", "--config", "page.conf", "--listen", "ws://127.0.0.1:0"));
    }

    private Window Open(string user, string relay) => new(SampleApp.Start(packed, "Desktop", packed.Outside.At($"desktop/{user}"), relay));

    /// <summary>The texts of a window. A ticked row begins with "x", and a selected one with ">".</summary>
    private sealed record Shown(string Rows, string Connection, string Invitation, string Message);

    private sealed class Window(SampleApp app) : IAsyncDisposable
    {
        private int _asked;

        public async Task<Shown> DoAsync(string line, Func<Shown, bool> until)
        {
            _asked++;
            await app.Input.WriteLineAsync(line);
            return await ShowsAsync(until);
        }

        /// <summary>Presses a button that needs the network. The sample's patience may end on a busy machine, and a person then presses again.</summary>
        public async Task<Shown> AskAsync(string line)
        {
            Shown answer = null!;
            await Eventually.Holds(async () =>
            {
                answer = await DoAsync(line, now => now.Message.Length > 0 && !now.Message.EndsWith("...", StringComparison.Ordinal));
                return !Regex.IsMatch(answer.Message, "^(No answer|No to-dos|Not synced|an invitation would not work)");
            }, $"an answer to '{line}'");
            return answer;
        }

        public async Task<Shown> ShowsAsync(Func<Shown, bool> wanted)
        {
            Shown? now = null;
            try
            {
                await Eventually.Holds(() => app.HasEnded || ((now = Read()) is not null && wanted(now)), "the window's texts");
                if (app.HasEnded) Assert.Fail($"the app has ended with {await app.EndAsync()}");
            }
            catch (Xunit.Sdk.XunitException failure)
            {
                Assert.Fail($"{failure.Message}\n{app.Output}");
            }
            return now!;
        }

        public async Task<int> CloseAsync()
        {
            await app.Input.WriteLineAsync("close");
            return await app.EndAsync();
        }

        public ValueTask DisposeAsync() => app.DisposeAsync();

        // The newest line, once the window has taken all that it was asked.
        private Shown? Read() =>
            app.Output.Split('\n').LastOrDefault(line => line.StartsWith("window|", StringComparison.Ordinal))?.Split('|', 6) is [_, var done, var rows, var connection, var invitation, var message]
            && int.Parse(done, CultureInfo.InvariantCulture) == _asked ? new(rows, connection, invitation, message) : null;
    }
}
