// Jobs for technicians who work offline. Start it in this folder with: dotnet run
using FieldService;
using Hhs.Hosting;
using Microsoft.AspNetCore.Identity;
using Microsoft.EntityFrameworkCore;

var builder = WebApplication.CreateBuilder(new WebApplicationOptions { Args = args, WebRootPath = "web/dist" });
builder.Services.AddDbContextFactory<Db>(options => options.UseSqlite(builder.Configuration.GetConnectionString("Db")));
builder.Services.AddIdentity<IdentityUser, IdentityRole>().AddEntityFrameworkStores<Db>();
builder.Services.ConfigureApplicationCookie(cookie =>
{
    cookie.Events.OnRedirectToLogin = login => Results.Unauthorized().ExecuteAsync(login.HttpContext);
    cookie.Events.OnRedirectToAccessDenied = denial => Results.StatusCode(403).ExecuteAsync(denial.HttpContext);
});
builder.Services.AddAuthorization();

var hhs = builder.Services.AddHhs(builder.Configuration.GetSection("Hhs"));
hhs.AddMaps<Job>("board").Check(Rules.CheckJobAsync);
hhs.AddMaps<SheetEntry>("sheets").Check(Rules.CheckEntryAsync).Keep(Rules.OpenSheetsOfAsync);
hhs.AddMaps<Customer>("customers").AddMaps<Part>("parts").AddMaps<Person>("staff");
builder.Services.Configure<HhsLoginOptions>(options => options.WipeOnLostAccess = true);
builder.Services.AddSingleton<SyncedData>().AddSingleton<Office>().AddHostedService(services => services.GetRequiredService<Office>());
builder.Services.AddHostedService<DemoData>();

var app = builder.Build();
app.UseFileServer();
app.MapHhs("/sync", Rules.AccessOfAsync).RequireAuthorization();
app.MapApi();

await using (var db = await app.Services.GetRequiredService<IDbContextFactory<Db>>().CreateDbContextAsync()) await db.Database.EnsureCreatedAsync();
await app.RunAsync();
