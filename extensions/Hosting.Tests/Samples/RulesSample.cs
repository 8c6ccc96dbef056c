extern alias RulesApp;

using System.Security.Claims;
using System.Text.Json.Serialization;
using Hhs.Peer;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Samples.Rules;

using Program = RulesApp::Program;

/// <summary>The test of docs/start/test-your-app.md, for the rules of docs/server/rules.md.</summary>
public sealed class RulesSample
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_comment_written_in_the_name_of_another_user_is_rejected()
    {
        await using var app = new TestApp();
        await using var bob = app.LogIn("bob");
        var comments = bob.Map("comments/a", TestJson.Default.Comment);
        await comments.PutAsync("1", new("ann", "I resign."));
        await comments.PutAsync("2", new("bob", "Hello!"));

        Assert.True(await bob.SyncAsync(TimeSpan.FromMinutes(5)));   // returns when each write is saved or rejected
        var rejected = Assert.Single(await bob.RejectedAsync("comments/a", TestJson.Default.Comment));
        Assert.Equal(("1", "Write in your own name."), (rejected.Key, rejected.Reason));
        Assert.Equal(["2"], (await comments.ToDictionaryAsync()).Keys);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_offline_edit_is_rejected_if_the_job_was_closed_meanwhile()
    {
        var timeout = TimeSpan.FromMinutes(5);
        await using var app = new TestApp();
        await using (var inOffice = app.LogIn("bob"))
        {
            await inOffice.Map("jobs/a", TestJson.Default.Job).PutAsync("1", new("boiler", IsClosed: false));
            Assert.True(await inOffice.SyncAsync(timeout));
        }
        await using (var onSite = app.LogIn("bob", isOnline: false))
            await onSite.Map("jobs/a", TestJson.Default.Job).UpdateAsync("1", job => job with { Title = "pump" });

        await using var ann = app.LogIn("ann");
        await ann.Map("jobs/a", TestJson.Default.Job).UpdateAsync("1", job => job with { IsClosed = true });
        Assert.True(await ann.SyncAsync(timeout));

        await using var bob = app.LogIn("bob");
        Assert.True(await bob.SyncAsync(timeout));
        var rejected = Assert.Single(await bob.RejectedAsync("jobs/a", TestJson.Default.Job));
        Assert.Equal(("pump", "This job is closed."), (rejected.Item?.Title, rejected.Reason));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_edit_of_a_closed_job_and_a_visit_to_a_missing_job_are_rejected()
    {
        await using var app = new TestApp();
        await using var bob = app.LogIn("bob");
        var jobs = bob.Map("jobs/a", TestJson.Default.Job);
        await jobs.PutAsync("1", new("boiler", IsClosed: true));
        await jobs.UpdateAsync("1", job => job with { IsClosed = false });
        Assert.True(await bob.SyncAsync(Hang.Wait));
        Assert.Equal("This job is closed.", Assert.Single(await bob.RejectedAsync("jobs/a", TestJson.Default.Job)).Reason);

        var visits = bob.Log("visits/a", TestJson.Default.Visit);
        await visits.AppendAsync(new("2"));
        await visits.AppendAsync(new("1"));
        Assert.True(await bob.SyncAsync(Hang.Wait));
        Assert.Equal(new("2"), Assert.Single(await bob.RejectedAsync("visits/a", TestJson.Default.Visit)).Item);
    }
}

internal sealed class TestApp : WebApplicationFactory<Program>
{
    private readonly DirectoryInfo _devices = Directory.CreateTempSubdirectory();

    public TestApp() => UseKestrel(0);   // a device needs a real socket

    public HhsPeer LogIn(string user, bool isOnline = true) => new()
    {
        Folder = Path.Combine(_devices.FullName, user),
        Server = new(CreateClient().BaseAddress!, "/sync"),
        Token = _ => isOnline ? Task.FromResult<string?>(user) : throw new IOException("no network"),
    };

    protected override void ConfigureWebHost(IWebHostBuilder builder)
    {
        builder.ConfigureLogging(logging => logging.ClearProviders());
        builder.UseSetting("Hhs:data-directory", "").UseSetting("Hhs:journal:provider", "memory");
        builder.ConfigureServices(services => services.AddAuthentication("Test").AddBearerToken("Test", bearer => bearer.Events.OnMessageReceived = login =>
        {
            string user = $"{login.Request.Headers.Authorization}"["Bearer ".Length..];   // the token is the user's name
            login.Principal = new(new ClaimsIdentity([new(ClaimTypes.NameIdentifier, user)], "Test"));
            login.Success();
            return Task.CompletedTask;
        }));
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        _devices.Delete(recursive: true);
    }
}

internal sealed record Comment(string Author, string Text);

internal sealed record Job(string Title, bool IsClosed);

internal sealed record Visit(string Job);

[JsonSerializable(typeof(Comment)), JsonSerializable(typeof(Job)), JsonSerializable(typeof(Visit))]
internal sealed partial class TestJson : JsonSerializerContext;
