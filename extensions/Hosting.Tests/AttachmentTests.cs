using System.Net;
using System.Net.Http.Json;
using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests;

public sealed class AttachmentTests
{
    private sealed record Plant(string Name, Attachment? Photo = null);

    [Fact(Timeout = Hang.Test)]
    public async Task An_uploaded_attachment_is_stored_in_an_item_and_served_for_HTTP_range_requests()
    {
        var builder = WebApplication.CreateBuilder();
        builder.WebHost.UseTestServer();
        builder.Services.AllowMemoryStore().AddHhs(_ => { }).AddMap<Plant>("plants");
        await using var app = builder.Build();
        app.MapPost("/files/{name}", (string name, HttpRequest request, AttachmentStore files) => files.AddAsync(request.Body, name));
        app.MapPut("/fern", (Plant fern, IReplicatedMap<Plant> plants) => plants.PutAsync("fern", fern));
        app.MapGet("/fern", async (IReplicatedMap<Plant> plants, AttachmentStore files) => (await plants.GetAsync("fern"))?.Photo is { } photo
            ? Results.Stream(await files.OpenAsync(photo), photo.SafeType, enableRangeProcessing: true) : Results.NotFound());
        await app.StartAsync();
        using var http = app.GetTestClient();
        byte[] bytes = [.. Enumerable.Range(0, 70_000).Select(i => (byte)(i % 251))];

        var added = await (await http.PostAsync("/files/fern.jpg", new ByteArrayContent(bytes))).Content.ReadFromJsonAsync<Attachment>();
        (await http.PutAsJsonAsync("/fern", new Plant("Fern", added))).EnsureSuccessStatusCode();
        var part = await http.SendAsync(new(HttpMethod.Get, "/fern") { Headers = { Range = new(65_000, 65_999) } });

        Assert.Equal((HttpStatusCode.PartialContent, "image/jpeg"), (part.StatusCode, part.Content.Headers.ContentType?.MediaType));
        Assert.Equal(bytes[65_000..66_000], await part.Content.ReadAsByteArrayAsync());
    }
}
