using System.Security.Claims;
using Hhs.Actors.Collections;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting.Tests.Login;

/// <summary>The output cache ignores <c>Vary</c>, so it must not store the web files.</summary>
public sealed class OutputCacheTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task With_output_caching_each_client_gets_the_script_in_an_encoding_that_it_accepts()
    {
        var folder = Directory.CreateTempSubdirectory();
        try
        {
            await File.WriteAllTextAsync(Path.Combine(folder.FullName, "hhs.js"), "plain");
            await File.WriteAllTextAsync(Path.Combine(folder.FullName, "hhs.js.br"), "compressed");
            var builder = WebApplication.CreateSlimBuilder();
            builder.Configuration.Sources.Clear();   // the samples' settings are in the same folder as the tests
            builder.Configuration.AddInMemoryCollection();
            builder.WebHost.UseUrls("http://127.0.0.1:0");
            builder.Logging.ClearProviders();
            builder.Services.AllowMemoryStore().AddHhs(builder.Configuration.GetSection("Hhs"));
            builder.Services.Configure<HhsLoginOptions>(options => options.WebFolder = folder.FullName);
            builder.Services.AddOutputCache(cache => cache.AddBasePolicy(policy => policy.Expire(TimeSpan.FromHours(1))));
            await using var app = builder.Build();
            app.UseOutputCache();
            app.MapHhs("/sync", (ClaimsPrincipal _, string _) => Access.None);
            await app.StartAsync();

            var address = new Uri($"{app.Urls.Single()}/sync/hhs.js");
            using var http = new HttpClient { DefaultRequestHeaders = { AcceptEncoding = { new("br") } } };
            Assert.Equal("compressed", await http.GetStringAsync(address));
            http.DefaultRequestHeaders.AcceptEncoding.Clear();
            Assert.Equal("plain", await http.GetStringAsync(address));
            await app.StopAsync();
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
