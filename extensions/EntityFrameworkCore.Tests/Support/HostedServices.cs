using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Hhs.EntityFrameworkCore.Tests;

/// <summary>Turns off background work that would run at an unknown time within a test.</summary>
internal static class HostedServices
{
    /// <summary>Keeps the host from starting a service. Its methods can still be called.</summary>
    public static void DoNotStart<T>(this IServiceCollection services) where T : IHostedService => services.Remove(
        services.Single(service => service.ServiceType == typeof(IHostedService) && service.ImplementationFactory?.Method.ReturnType == typeof(T)));
}
