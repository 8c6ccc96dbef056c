using System.Net;
using System.Text.Json.Nodes;
using Hhs.Actors.Collections;

namespace Hhs.Hosting.Tests.Login;

/// <summary>The report by which a page learns whether it may show its stored results.</summary>
public sealed class AccessReportTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_report_names_the_access_and_the_erasures_and_hides_whether_a_forbidden_collection_exists()
    {
        await using var server = await new TeamServer().StartAsync(options => options.WipeOnLostAccess = true);
        foreach (string key in (string[])["a", "b", "deleted"]) await server.Boards[key].PutAsync("1", new("card"));
        await server.Boards.DeleteAsync("deleted");
        server.Rights[("vic", "boards/new")] = Access.Write;
        server.BeforeAnswer = (_, name) => name == "boards/deleted" ? throw new KeyNotFoundException() : Task.CompletedTask;
        string token = TeamServer.TokenOf("vic");

        var reports = await ReportAsync("""["boards/a", "boards/b", "boards/none", "boards/deleted", "boards/new", "unknown", ""]""");

        Assert.Equal(["boards/a", "boards/b", "boards/none", "boards/deleted", "boards/new"], reports.Select(report => report.Key));
        Assert.Equal(["read", "none", "none", "none", "write"], reports.Select(report => (string?)report.Value!["access"]));
        Assert.NotNull(reports["boards/a"]!["id"]);
        Assert.All(["boards/b", "boards/none", "boards/deleted"], name => Assert.Equal(Erased, reports[name]!.ToJsonString()));
        Assert.DoesNotContain("new", await server.Boards.NamesAsync());

        await server.Users.RevokeAsync("vic");
        Assert.Equal(Erased, (await ReportAsync("""["boards/a"]"""))["boards/a"]!.ToJsonString());

        async Task<JsonObject> ReportAsync(string names) => JsonNode.Parse((await PostAsync(server, token, names)).Body)!["collections"]!.AsObject();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_report_needs_a_login_a_list_of_names_and_a_working_callback()
    {
        await using var server = await new TeamServer().StartAsync();
        string token = TeamServer.TokenOf("ann");

        Assert.Equal(HttpStatusCode.Unauthorized, (await PostAsync(server, "wrong", "[]")).Status);
        foreach (string body in (string[])["", "{}", "[1]", "[null]", """["\ud800"]""", $"[{new string(' ', 1 << 20)}]"])
            Assert.Equal(HttpStatusCode.BadRequest, (await PostAsync(server, token, body)).Status);
        server.BeforeAnswer = (_, _) => throw new IOException("a secret of the app");
        Assert.Equal((HttpStatusCode.ServiceUnavailable, "the server cannot check your access now"), await PostAsync(server, token, """["boards/a"]"""));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_report_covers_only_as_many_names_as_a_device_may_open()
    {
        await using var server = await new TeamServer().StartAsync(options => options.NamesMax = 2);

        var (_, body) = await PostAsync(server, TeamServer.TokenOf("ann"), """["boards/a", "boards/b", "boards/c"]""");

        Assert.Equal(["boards/a", "boards/b"], JsonNode.Parse(body)!["collections"]!.AsObject().Select(report => report.Key));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_page_with_a_cookie_whose_origin_seems_foreign_gets_a_report_only_with_its_pass()
    {
        await using var server = await new TeamServer().StartAsync();
        using var http = new HttpClient();
        UserDevice.SetCredential(await server.LogInAsync("ann"), http.DefaultRequestHeaders.Add);
        string pass = (string)JsonNode.Parse(await http.GetStringAsync(server.Address))!["pass"]!;
        http.DefaultRequestHeaders.Add("Origin", "https://app.example");

        Assert.Equal(HttpStatusCode.Forbidden, await PostWithAsync("wrong"));
        Assert.Equal(HttpStatusCode.OK, await PostWithAsync(pass));

        async Task<HttpStatusCode> PostWithAsync(string shown)
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, server.Address) { Content = new StringContent("[]") };
            request.Headers.Add("Hhs-Pass", shown);
            using var response = await http.SendAsync(request);
            return response.StatusCode;
        }
    }

    private static async Task<(HttpStatusCode Status, string Body)> PostAsync(TeamServer server, string token, string body)
    {
        using var http = new HttpClient { DefaultRequestHeaders = { Authorization = new("Bearer", token) } };
        using var content = new StringContent(body);
        using var response = await http.PostAsync(server.Address, content);
        return (response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    private const string Erased = """{"access":"none","isErased":true}""";
}
