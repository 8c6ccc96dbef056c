using System.Security.Claims;
using System.Text.Json.Serialization;
using Hhs.Actors.Collections;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Samples.Business;

/// <summary>The rights and checks of docs/server/rules.md and docs/server/many-collections.md.</summary>
internal static class BusinessRules
{
    public static void MapSync(WebApplication app)
    {
        app.MapHhs("/sync", (ClaimsPrincipal user, string name) => name.Split('/') switch
        {
            ["expenses", var owner] when owner == user.FindFirstValue(ClaimTypes.NameIdentifier) => Access.Write,
            ["expenses", _] when user.IsInRole("office") => Access.Read,
            ["comments" or "parts", "all"] or ["jobs", _] => Access.Write,   // shared by all users
            ["customers", "all"] => Access.Read,
            _ => Access.None,
        }).RequireAuthorization();
    }

    public static void AddCollections(HhsBuilder hhs)
    {
        hhs.AddMaps<Expense>("expenses");
        hhs.AddMaps<Customer>("customers");

        hhs.AddMaps<Comment>("comments").Check((Change<Comment> change) =>
        {
            if (change.Before is { } old && old.Author != change.UserId) return "Only the author can change this.";
            if (change.After is { } next && next.Author != change.UserId) return "Write in your own name.";
            return null;
        });

        hhs.AddMaps<Part>("parts").Check((Change<Part> change) => change.After is { Stock: < 0 } ? "Sold out." : null);

        hhs.AddMaps<Job>("jobs").Check(async (Change<Job> change, ClaimsPrincipal user, IReplicatedMaps<Customer> customers) =>
        {
            if (change.Before is { IsClosed: true } && !user.IsInRole("office")) return "This job is closed.";
            string customerId = change.Name["jobs/".Length..];
            return await customers["all"].GetAsync(customerId) is null ? "There is no such customer." : null;
        });
    }
}

internal sealed record Expense(string Purpose, decimal Amount);

internal sealed record Comment(string Author, string Text);

internal sealed record Part(string Name, [Counter] int Stock);

internal sealed record Customer(string Name);

internal sealed record Job(string Title, decimal Price, bool IsClosed = false);

[JsonSerializable(typeof(Expense)), JsonSerializable(typeof(Comment)), JsonSerializable(typeof(Part))]
[JsonSerializable(typeof(Customer)), JsonSerializable(typeof(Job))]
internal sealed partial class BusinessJson : JsonSerializerContext;
