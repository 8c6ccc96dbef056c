using System.Net;
using System.Net.Http.Json;
using Hhs.Actors.Collections;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests;

/// <summary>The web app of docs/data/forms.md.</summary>
public sealed class FormTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Forms_saved_over_HTTP_are_merged_or_refused_with_a_matching_status_code()
    {
        var builder = WebApplication.CreateBuilder();
        builder.WebHost.UseTestServer();
        builder.Services.AllowMemoryStore().AddHhs(_ => { }).AddMap<Product>("products");
        builder.Services.AddProblemDetails();
        await using var app = builder.Build();
        app.UseExceptionHandler(new ExceptionHandlerOptions { StatusCodeSelector = failure => (failure as BadHttpRequestException)?.StatusCode ?? 500 });
        app.MapGet("/products/{key}", (string key, IReplicatedMap<Product> products) => products.GetAsync(key));
        app.MapPut("/products/{key}", (string key, Product form, IReplicatedMap<Product> products) => products.SaveAsync(key, form));
        app.MapPut("/strict/{key}", async (string key, Product form, IReplicatedMap<Product> products) =>
            await products.UpdateAsync(key, now => now.Version == form.Version ? form : throw new BadHttpRequestException("changed meanwhile", 412))
            ?? throw new BadHttpRequestException("removed meanwhile", 412));
        await app.StartAsync();
        using var http = app.GetTestClient();

        await SaveAsync("/products/pen", new("Pen", 1));
        var form = (await http.GetFromJsonAsync<Product>("/products/pen"))!;
        await SaveAsync("/products/pen", form with { Name = "Blue pen" });
        var merged = await SaveAsync("/products/pen", form with { Price = 2 });
        Assert.Equal(("Blue pen", 2), (merged.Name, merged.Price));
        await SaveAsync("/products/pen", merged with { Price = 3 });
        var disputed = await SaveAsync("/products/pen", merged with { Price = 4 });
        Assert.Equal("Price", Assert.Single(await app.Services.GetRequiredService<IReplicatedMap<Product>>().ConflictsAsync()).Property);

        var strict = await SaveAsync("/strict/pen", disputed with { Price = 5 });
        strict = await SaveAsync("/strict/pen", strict with { Price = 6 });
        Assert.Equal(HttpStatusCode.PreconditionFailed, await StatusAsync("/strict/pen", disputed.Version));
        Assert.Equal(HttpStatusCode.BadRequest, await StatusAsync("/products/pen", "<script>"));
        Assert.Equal(HttpStatusCode.BadRequest, await StatusAsync("/products/ink", form.Version));
        Assert.Equal(HttpStatusCode.ServiceUnavailable, await StatusAsync("/products/pen", new('A', 43)));
        Assert.Equal(strict, await http.GetFromJsonAsync<Product>("/products/pen"));
        await app.Services.GetRequiredService<IReplicatedMap<Product>>().RemoveAsync("pen");
        Assert.Equal(HttpStatusCode.PreconditionFailed, await StatusAsync("/strict/pen", strict.Version));
        await SaveAsync("/products/pen", strict with { Version = null });
        Assert.Equal(HttpStatusCode.PreconditionFailed, await StatusAsync("/strict/pen", strict.Version));

        async Task<Product> SaveAsync(string path, Product sent) =>
            (await (await http.PutAsJsonAsync(path, sent)).EnsureSuccessStatusCode().Content.ReadFromJsonAsync<Product>())!;

        async Task<HttpStatusCode> StatusAsync(string path, string? version) => (await http.PutAsJsonAsync(path, new Product("Other", 9, version))).StatusCode;
    }

    private sealed record Product(string Name, decimal Price, [Version] string? Version = null);
}
