using System.Security.Claims;
using Microsoft.EntityFrameworkCore;

namespace HomeCare;

/// <summary>Made-up rows, and a login that stands in for your own. Both exist only with the setting <c>DemoPassword</c>.</summary>
internal static class Demo
{
    /// <summary>Gives a bearer token to the user "office", or to a carer, whose user name is her id.</summary>
    public static void MapDemoLogin(this WebApplication app, string password)
    {
        // ANYBODY CAN READ THE PASSWORD HERE, so that the page can offer each role. Replace this login before others can reach the app.
        app.MapGet("/demo", async (CareDb db) => new { Password = password, Carers = await db.Carers.OrderBy(c => c.Id).ToListAsync() });
        app.MapPost("/login", async (Login login, CareDb db) =>
        {
            if (login.Password != password) return Results.Unauthorized();
            if (login.User == Office.Role) return SignIn(Office.Role, Office.Role);
            bool isCarer = int.TryParse(login.User, out int id) && await db.Carers.AnyAsync(c => c.Id == id);
            return isCarer ? SignIn($"{id}", "carer") : Results.Unauthorized();
        });
    }

    /// <summary>Adds two carers and today's visits to a database that has no carer.</summary>
    public static async Task FillAsync(CareDb db)
    {
        if (await db.Carers.AnyAsync()) return;
        await using var transaction = await db.Database.BeginTransactionAsync();
        Carer[] carers = [new() { Name = "Carer A" }, new() { Name = "Carer B" }];
        Client[] clients = [.. Enumerable.Range(1, 4).Select(n => new Client { Name = $"Client {n}", Address = $"{n} Sample St", HourlyRate = 32 })];
        db.AddRange([.. carers, .. clients]);
        await db.SaveChangesAsync();

        await AddVisitAsync(carers[0], clients[0], hour: 8, "Meds", "Wash");
        await AddVisitAsync(carers[0], clients[1], hour: 9, "Lunch");
        await AddVisitAsync(carers[1], clients[2], hour: 10);
        await AddVisitAsync(carers[0], clients[0], hour: 17, "Supper");
        await AddVisitAsync(carers[0], clients[3], hour: 18, "Walk");
        await transaction.CommitAsync();

        async Task AddVisitAsync(Carer carer, Client client, int hour, params string[] tasks)
        {
            var visit = new Visit { CarerId = carer.Id, ClientId = client.Id, Start = DateTime.Today.AddHours(hour) };
            db.Add(visit);
            await db.SaveChangesAsync();
            db.AddRange(tasks.Select(text => new VisitTask { VisitId = visit.Id, Text = text }));
            await db.SaveChangesAsync();
        }
    }

    private static IResult SignIn(string user, string role) =>
        Results.SignIn(new(new ClaimsIdentity([new(ClaimTypes.NameIdentifier, user), new(ClaimTypes.Role, role)], "Demo")));

    private sealed record Login(string? User, string? Password);
}
