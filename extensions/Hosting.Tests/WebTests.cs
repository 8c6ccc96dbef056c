using System.Net;
using System.Net.Http.Json;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Model;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests;

/// <summary>The to-do app of samples/, in the way that web apps are tested.</summary>
public sealed class WebTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Two_apps_in_one_process_share_their_to_dos_and_photos()
    {
        await using var anns = new App();
        await using var bobs = new App();
        using var ann = anns.CreateClient();
        using var bob = bobs.CreateClient();
        string key = await (await ann.PostAsJsonAsync("/todos", new Todo("bread", false))).Content.ReadAsStringAsync();
        (await bob.PostAsync($"/join?invitation={await ann.GetStringAsync("/invitation")}", null)).EnsureSuccessStatusCode();
        await Eventually.Holds(async () => (await TodosAsync(bob)).Count == 1, "bob has it");
        (await bob.PutAsJsonAsync($"/todos/{key}", new Todo("bread", true))).EnsureSuccessStatusCode();
        await Eventually.Holds(async () => (await TodosAsync(ann))[key].Done, "ann sees that he has done it");
        Assert.Equal("Healthy", await ann.GetStringAsync("/health"));

        byte[] photo = System.Security.Cryptography.RandomNumberGenerator.GetBytes(70_000);
        Assert.Equal(HttpStatusCode.NotFound, (await bob.GetAsync($"/photos/{key}")).StatusCode);
        (await ann.PutAsync($"/photos/{key}/bread.jpg", new ByteArrayContent(photo))).EnsureSuccessStatusCode();
        await Eventually.Holds(async () => (await bob.GetStringAsync("/todos")).Contains("bread.jpg", StringComparison.Ordinal), "bob has the reference");
        Assert.Equal(photo, await bob.GetByteArrayAsync($"/photos/{key}"));
        using var end = await bob.SendAsync(new(HttpMethod.Get, $"/photos/{key}") { Headers = { Range = new(65_000, null) } });
        Assert.Equal((HttpStatusCode.PartialContent, "image/jpeg"), (end.StatusCode, end.Content.Headers.ContentType?.MediaType));
        Assert.Equal(photo[65_000..], await end.Content.ReadAsByteArrayAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Server_sent_events_report_changes_until_the_app_stops()
    {
        var builder = WebApplication.CreateBuilder();
        builder.WebHost.UseTestServer();
        builder.Services.AllowMemoryStore().AddHhs(_ => { }).AddMap<Todo>("todos");
        await using var app = builder.Build();
        app.MapGet("/changes", (IReplicatedMap<Todo> todos, CancellationToken cancel) => TypedResults.ServerSentEvents(todos.ChangesAsync(cancel)));
        await app.StartAsync();
        using var http = app.GetTestClient();
        var heard = ListenAsync(http);
        while (!heard.IsCompleted) await app.Services.GetRequiredService<IReplicatedMap<Todo>>().AddAsync(new("bread", false));
        var (line, page) = await heard;
        Assert.Contains("bread", line, StringComparison.Ordinal);
        await app.StopAsync();
        await page.ReadToEndAsync();
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("/join?invitation=bread", "invitation")]
    [InlineData("/join", null)]
    public async Task The_to_do_app_answers_an_invalid_request_with_400_and_problem_details(string request, string? reason)
    {
        await using var app = new App();
        using var http = app.CreateClient();
        var answer = await http.PostAsync(request, null);
        Assert.Equal(HttpStatusCode.BadRequest, answer.StatusCode);
        var problem = await answer.Content.ReadFromJsonAsync<ProblemDetails>();
        if (reason is not null) Assert.Contains(reason, problem!.Detail, StringComparison.Ordinal);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(RejectCode.InvalidOperation, HttpStatusCode.BadRequest)]
    [InlineData(RejectCode.NotStored, HttpStatusCode.ServiceUnavailable)]
    public async Task An_HhsException_in_an_endpoint_becomes_problem_details_with_its_reason_and_a_matching_status_code(RejectCode code, HttpStatusCode status)
    {
        var builder = WebApplication.CreateBuilder();
        builder.WebHost.UseTestServer();
        builder.Services.AllowMemoryStore().AddHhs(_ => { });
        builder.Services.AddProblemDetails();
        await using var app = builder.Build();
        app.UseExceptionHandler();
        app.MapGet("/", string () => throw new HhsException(new(code, "a reason")));
        await app.StartAsync();
        using var http = app.GetTestClient();
        var answer = await http.GetAsync("/");
        Assert.Equal(status, answer.StatusCode);
        Assert.Equal("a reason", (await answer.Content.ReadFromJsonAsync<ProblemDetails>())!.Detail);
    }

    private static async Task<(string? Line, StreamReader Page)> ListenAsync(HttpClient app)
    {
        var page = new StreamReader(await app.GetStreamAsync("/changes"));
        return (await page.ReadLineAsync(), page);
    }

    private static async Task<Dictionary<string, Todo>> TodosAsync(HttpClient app) => (await app.GetFromJsonAsync<Dictionary<string, Todo>>("/todos"))!;

    private sealed class App : WebApplicationFactory<Program>
    {
        protected override void ConfigureWebHost(IWebHostBuilder builder) =>
            builder.UseSetting("Hhs:data-directory", "").UseSetting("Hhs:journal:provider", "memory").UseSetting("Hhs:listen:0", "ws://127.0.0.1:0");
    }
}
